import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { NodeView } from '@shoal/common';
import { makePackages } from '../../cluster/shoal.js';
import type { Host } from '../../machine/host.js';
import { waitFor } from '../../machine/wait-for.js';
import { type Impact, isBalancer } from './history.js';
import type { Operator } from './operator.js';
import type { Testbed } from './testbed.js';

/** What an action works with. */
export interface Context {
  readonly testbed: Testbed;
  readonly operator: Operator;
  /** The host of a target such as `primary` or `primary/db`; otherwise the controller's. */
  readonly host: Host;
  /** The second host of a target such as `primary/lb1`; otherwise the first. */
  readonly other: Host;
  /** The target's last word. */
  readonly word: string;
}

/** An operation or a fault. If it fails, the operator retries it once all faults have ended. */
export interface Action {
  readonly targets?: readonly string[];
  /** Default: `none`. */
  impact?(context: Context): Impact;
  /** Runs before the round, so that slow work doesn't count as an overlap. */
  prepare?(context: Context): Promise<unknown>;
  /** Begins a state that lasts for the step's time. */
  begin?(context: Context): Promise<unknown>;
  /** Ends that state, or does the whole operation. */
  finish(context: Context): Promise<unknown>;
  /** Default: `finish` again. */
  retry?(context: Context): Promise<unknown>;
}

const dataNodes = ['primary', 'replica1', 'replica2'];
const nodes = [...dataNodes, 'lb1', 'lb2'];
const units: Readonly<Record<string, string>> = {
  db: 'postgresql-db*',
  cache: 'redis-cache*',
  shop: 'shoal-app-shop*',
  edge: 'haproxy*',
  agent: 'shoal-agent*',
};
/** What a frozen unit may cost. */
const frozen: Readonly<Record<string, Impact>> = {
  db: 'write-failover',
  cache: 'write-failover',
  agent: 'none',
};
const postmaster = '$(head -1 /var/lib/postgresql/shoal-db/data/postmaster.pid)';
const stopController = 'systemctl kill --signal KILL shoal-controller; systemctl stop shoal-controller';
const startController = 'systemctl reset-failed; systemctl restart shoal-controller';

/** Everything that a soak draws from. */
export const actions: Readonly<Record<string, Action>> = {
  release: { finish: release, retry: deploy },
  deploy: { finish: ({ operator }) => operator.deployBuild() },
  'bad-release': {
    targets: ['broken', 'without-sale'],
    async begin({ operator, word }) {
      await operator.publish(word);
      // It should be refused. Clients find out if it isn't.
      operator.deploy().catch(() => undefined);
    },
    finish: release,
    retry: deploy,
  },
  blog: {
    targets: ['good', 'broken'],
    async finish(context) {
      // A broken release should be refused, and its fix follows.
      if (context.word === 'broken') await deployBlog(context, 'broken').catch(() => undefined);
      await deployBlog(context);
    },
    retry: deployBlog,
  },
  git: {
    retry: deploy,
    async finish(context) {
      await context.operator.follow();
      await release(context).finally(() => context.operator.unfollow());
    },
  },
  secret: {
    retry: deploy,
    finish: ({ operator }) => operator.setSecret('api-key').then(() => operator.deploy()),
  },
  password: { finish: rotatePassword },
  'database-setting': {
    retry: deploy,
    finish({ operator }) {
      operator.desired.maxConnections += 1;
      return operator.deploy();
    },
  },
  certificate: {
    targets: ['db', 'cache'],
    finish: ({ operator, word }) => operator.shoal(`certificate renew ${word}`),
  },
  restart: {
    targets: ['shop', 'db', 'cache', 'edge', 'prices'],
    finish: ({ operator, word }) => operator.shoal(`service restart ${word}`),
  },
  drain: {
    targets: nodes,
    begin: drain,
    finish: ({ operator, host }) => operator.shoal(`node undrain ${host.name}`),
  },
  switchover: {
    targets: ['db', 'cache'],
    finish: ({ operator, word }) => operator.shoal(`service run ${word} switchover --yes`),
  },
  'system-update': {
    targets: nodes,
    finish: ({ operator, host }) => operator.shoal(`system-update ${host.name} --reboot always --yes`),
  },
  'add-or-remove-host': { finish: addOrRemoveHost },
  upgrade: { prepare: buildUpgrade, finish: ({ operator }) => operator.shoal('upgrade /root/*.deb --yes') },
  restore: {
    begin: ({ operator }) =>
      operator.shoal('backup --output /root/backup.new && mv /root/backup.new /root/backup'),
    finish: ({ operator }) => operator.shoal('restore /root/backup --yes'),
  },

  power: {
    targets: nodes,
    impact: () => 'failover',
    begin: ({ testbed, host }) => testbed.exec(host, 'true').then(() => host.powerCut()),
    finish: ({ testbed, host }) => testbed.boot(host),
  },
  isolate: {
    targets: nodes,
    impact: () => 'failover',
    begin: ({ host }) => host.isolate(true),
    finish: ({ host }) => host.isolate(false),
  },
  cut: {
    targets: [
      'primary/replica1',
      'primary/replica2',
      'replica1/replica2',
      'lb1/lb2',
      'lb1/primary',
      'lb2/replica1',
    ],
    impact: ({ host }) => (isBalancer(host.name) ? 'failover' : 'write-failover'),
    prepare: keepOneInstanceConnected,
    begin: ({ testbed, host, other }) => testbed.cluster.lab.cut(host, other),
    finish: ({ testbed, host, other }) => testbed.cluster.lab.heal(host, other),
  },
  'cut-from-controller': {
    targets: nodes,
    begin: ({ testbed: { cluster }, host }) => cluster.lab.cut(host, cluster.controller),
    finish: ({ testbed: { cluster }, host }) => cluster.lab.heal(host, cluster.controller),
  },
  freeze: {
    targets: [
      'primary/db',
      'replica1/db',
      'primary/cache',
      'replica1/cache',
      'replica1/shop',
      'lb1/edge',
      'lb2/edge',
      'primary/agent',
      'lb1/agent',
    ],
    impact: ({ word }) => frozen[word] ?? 'failover',
    begin: ({ testbed, host, word }) =>
      testbed.exec(host, `systemctl kill --signal STOP '${units[word]}.service'`),
    finish: ({ testbed, host, word }) =>
      testbed.exec(host, `systemctl kill --signal CONT '${units[word]}.service'`),
  },
  // PostgreSQL serves the connections that it has, but accepts no others.
  'hang-database': {
    targets: ['primary', 'replica1'],
    impact: () => 'write-failover',
    begin: ({ host }) => host.exec(`kill -STOP ${postmaster}`),
    // It may have been replaced.
    finish: ({ testbed, host }) => testbed.exec(host, `kill -CONT ${postmaster} || true`),
  },
  // Only PostgreSQL and its etcd are on that disk.
  'hung-disk': {
    targets: ['primary', 'replica1'],
    impact: () => 'write-failover',
    async begin({ host }) {
      if (host.volume === undefined) throw new Error(`${host.name} has no volume`);
      await host.volume.hang();
    },
    finish: async ({ host }) => host.volume?.resume(),
  },
  'full-disk': {
    targets: nodes,
    impact: stopsWrites,
    begin: ({ host }) => host.fillDisk(true),
    finish: ({ host }) => host.fillDisk(false),
  },
  'read-only-disk': {
    targets: nodes,
    begin: ({ testbed, host }) =>
      testbed.exec(host, 'for path in /var/lib/shoal /etc; do mount --bind -o ro $path $path; done'),
    finish: ({ testbed, host }) => testbed.exec(host, 'umount --lazy /var/lib/shoal /etc; test -w /etc'),
  },
  'small-mtu': {
    targets: nodes,
    impact: stopsWrites,
    begin: ({ testbed, host }) => testbed.cluster.lab.fabric.limitMtu(host, true),
    finish: ({ testbed, host }) => testbed.cluster.lab.fabric.limitMtu(host, false),
  },
  'stop-agent': {
    targets: nodes,
    begin: ({ testbed, host }) => testbed.exec(host, 'systemctl stop shoal-agent'),
    finish: ({ testbed, host }) => testbed.exec(host, 'systemctl start shoal-agent'),
  },
  'no-controller': {
    begin: ({ testbed, host }) => testbed.exec(host, stopController),
    finish: ({ testbed, host }) => testbed.exec(host, startController),
  },
  'end-leases': {
    begin: endLeases,
    finish: ({ testbed, host }) =>
      testbed.exec(host, `sed -i /^leaseTtl/d /etc/shoal/controller.yaml; ${startController}`),
  },
};

function stopsWrites({ host }: Context): Impact {
  return isBalancer(host.name) ? 'none' : 'write-outage';
}

/** Clients check what the command reports, before the next step can change it. */
async function drain({ operator, testbed, host }: Context): Promise<void> {
  if (!(await operator.shoal(`node drain ${host.name} --wait --timeout 45s`)).includes('gets no requests'))
    return;
  const since = Date.now();
  await delay(2000);
  const { length } = testbed.requests.filter(({ node, sent }) => node === host.name && sent > since);
  const text = `${host.name} "gets no requests", but answered ${length} in the next 2 s`;
  if (length > 0) operator.findings.push({ check: 'false-drain', text });
  if (testbed.requests.some(({ primary, sent }) => primary === host.address && sent > since))
    operator.findings.push({
      check: 'false-drain',
      text: `${host.name} is "drained", but still the primary`,
    });
}

/** With one primary at each end of the link between the shop's two nodes, neither instance could serve. */
async function keepOneInstanceConnected({ operator, host, other }: Context): Promise<void> {
  if ([host.name, other.name].sort().join() !== 'n1,n2') return;
  const { services } = JSON.parse(await operator.shoal('node show n3 --json')) as NodeView;
  if (!services.some(({ service, primary }) => service === 'cache' && primary))
    await operator.shoal('service run cache switchover to=n3 --yes');
}

function deploy({ operator }: Context): Promise<void> {
  return operator.deploy();
}

async function release({ operator }: Context): Promise<void> {
  await operator.publish('good');
  await operator.deploy();
}

async function deployBlog({ operator }: Context, kind: 'good' | 'broken' = 'good'): Promise<void> {
  await operator.shoal(`deploy blog ${await operator.buildBlog(kind)} --yes`);
}

/** As PostgreSQL's guide describes it: once all nodes use the other login, the former one gets a new password. */
async function rotatePassword({ operator }: Context): Promise<void> {
  const former = operator.desired.login;
  await operator.deploy();
  operator.desired.login = former === 'shop' ? 'shop-2' : 'shop';
  await operator.deploy();
  const rollout = (await operator.rollouts()).find(({ services }) => services?.includes('shop') ?? true);
  if (rollout?.nodes.some(({ status }) => status !== 'succeeded'))
    throw new Error('a node may still use the former login');
  await operator.setSecret(former);
  await operator.deploy();
}

async function addOrRemoveHost({ operator }: Context): Promise<void> {
  const isNode = (await operator.shoal('node ls')).includes('extra');
  if (!isNode) await operator.shoal('host add extra');
  operator.desired.hasExtra = !isNode;
  await operator.deploy();
  if (isNode) await operator.shoal('host remove extra --keep-services --yes');
}

/** Packages of this checkout, under a higher version. */
async function buildUpgrade({ operator, host }: Context): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'shoal-soak-'));
  try {
    await makePackages(`9.0.${operator.next()}`, directory);
    await host.exec('rm -f /root/*.deb');
    for (const file of readdirSync(directory).filter((name) => name.endsWith('.deb')))
      await host.copyIn(join(directory, file), `/root/${file}`);
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** Grants short leases to the nodes that can connect, and lets them end. */
async function endLeases({ testbed, host }: Context): Promise<void> {
  const termMs = 60_000;
  await testbed.exec(
    host,
    `sed -i '/^leaseTtl/d; 1i leaseTtl: ${termMs}ms' /etc/shoal/controller.yaml; ${startController}`,
  );
  const areShort = async (): Promise<boolean> =>
    (await testbed.cluster.ask<NodeView[]>('node', 'ls')).every(
      ({ lease }) => (lease?.expiresAt ?? Infinity) <= Date.now() + termMs,
    );
  await waitFor(areShort, { what: 'short leases', timeoutMs: 15_000, intervalMs: 2000 }).catch(
    () => undefined,
  );
  await testbed.exec(host, stopController);
  await delay((termMs * 8) / 7);
}

import type { NodeView, RevisionDetail } from '@shoal/common';
import type { Test } from 'tap';
import { stringify } from 'yaml';
import { type Cluster, type ClusterOptions, createCluster } from '../../cluster/cluster.js';
import {
  type Case,
  type Client,
  declarations,
  type Group,
  type HostName,
  password,
  plainLayers,
} from './blueprint-cases.js';

/** How the nodes differ from plain Debian. */
export interface HostKind extends Pick<ClusterOptions, 'prepare'> {
  /** A node's layers. `undefined`: those of plain Debian. */
  layers?(node: HostName): Promise<string | undefined>;
  /** By blueprint, why a plan must refuse it. If another blueprint needs it, it must still run on its own node. */
  readonly refused?: Readonly<Record<string, RegExp>>;
  /** By refused blueprint, the parameters with which it runs after all. */
  readonly remedies?: Readonly<Record<string, object>>;
}

type Services = Record<string, Omit<Case, 'client'>>;

const programs =
  'python3 python3-dnspython python3-redis nginx haproxy keepalived nftables crowdsec slapd redis-server stunnel4 syncthing postgresql patroni etcd-server podman openjdk-*-jre-headless';
const krakend = {
  hosts: ['http://127.0.0.1:8000'],
  endpoints: [{ path: '/', backends: [{ urlPattern: '/' }] }],
};

/**
 * Adds subtests that apply and change the blueprints of these groups, and reboot their nodes. After each, a client must
 * get the current answer. For later subtests, returns the cluster, and the blueprints that ran or were refused.
 */
export async function testBlueprints(
  t: Test,
  kind: HostKind,
  ...groups: Group[]
): Promise<{ cluster: Cluster; tried(): string[] }> {
  t.setTimeout(3_000_000);
  const cluster = await boot(kind, groups);
  t.teardown(async () => {
    if (!t.passing()) t.comment(await cluster.journals());
    await cluster.destroy();
  });
  const step = (title: string, act: (t: Test) => Promise<void>): void =>
    void t.test(title, { timeout: 1_500_000, bail: true }, async (t) => {
      const start = Date.now();
      await act(t);
      t.comment(`${title}: ${Math.round((Date.now() - start) / 1000)} s`);
    });
  await cluster.shoal(['secret', 'set', 'password'], { input: password });
  const started = await Promise.all(groups.map((group) => group.start(cluster)));
  const cases = (round: number): Record<string, Case> =>
    Object.assign({}, ...started.map((casesOf) => casesOf(round)));
  const needed = Object.values(cases(1)).flatMap(({ needs }) => needs ?? []);
  const clients: Record<string, Client> = {};
  const refused: string[] = [];

  const node = groups[0]?.nodes[0] ?? 'gateway';
  for (const [name, reason] of Object.entries({
    krakend: /"krakend" 2.13 or later isn't in this host's apt sources/,
    ...kind.refused,
  })) {
    const params = name === 'krakend' ? krakend : cases(1)[name]?.params;
    if (params === undefined) continue;
    refused.push(name);
    const others = Object.entries(cases(1)).filter(([other]) => cases(1)[name]?.needs?.includes(other));
    t.test(`a plan refuses ${name}`, { timeout: 300_000 }, (t) =>
      assertRefused(t, cluster, { ...Object.fromEntries(others), [name]: { node, params } }, reason),
    );
  }

  for (const [index, title] of ['the blueprints run', 'each is changed'].entries()) {
    step(title, async (t) => {
      const running = Object.entries(cases(index + 1)).filter(
        ([name]) => !refused.includes(name) || needed.includes(name) || kind.remedies?.[name],
      );
      for (const [name, { params }] of running) Object.assign(params, kind.remedies?.[name]);
      await cluster.apply(specOf(Object.fromEntries(running)), title, { timeoutMs: 1_200_000 });
      for (const [name, { client }] of running) clients[name] = client;
      await assertAnswers(t, cluster, clients);
    });
  }

  if (cluster.nodes.some(({ name }) => name === 'legacy')) {
    step('nginx and HAProxy are adopted and changed', async (t) => {
      const adopted = await adopt(cluster);
      Object.assign(clients, adopted);
      await assertAnswers(t, cluster, adopted);
    });
  }

  step('they survive a reboot', async (t) => {
    await Promise.all(cluster.nodes.map((host) => host.reboot()));
    await assertAnswers(t, cluster, clients);
    const areConnected = async () =>
      (await cluster.ask<NodeView[]>('node', 'ls')).every(({ connected }) => connected);
    await cluster.lab.waitFor(areConnected, {
      what: 'the agents to connect',
      timeoutMs: 120_000,
      intervalMs: 1000,
    });
    for (const host of cluster.nodes) {
      const { stdout } = await host.exec(
        `dpkg-query -Wf '\${Package} \${Version}\\n' ${programs} | grep ' .' | paste -sd,`,
      );
      t.comment(`${host.name}: ${stdout.trim()}`);
    }
  });
  return { cluster, tried: () => [...refused, ...Object.keys(clients)] };
}

/** Asserts that the check on the nodes refuses these services, which are named after their blueprints. */
export async function assertRefused(
  t: Test,
  cluster: Cluster,
  services: Services,
  reason: RegExp,
): Promise<void> {
  await cluster.controller.write('/root/refused.yaml', specOf(services));
  const { code, stdout, stderr } = await cluster.shoal(['plan', '/root/refused.yaml', '--on-nodes'], {
    check: false,
    timeoutMs: 240_000,
  });
  t.equal(code, 7, 'the plan fails', { stderr });
  t.match(stdout, reason);
  t.comment(
    stdout
      .split('\n')
      .filter((line) => reason.test(line))
      .join('\n'),
  );
}

async function boot(kind: HostKind, groups: readonly Group[]): Promise<Cluster> {
  const nodes = groups.flatMap((group) => group.nodes);
  const spares = groups.flatMap((group) => group.spares);
  const layers: Record<string, string> = {};
  for (const name of nodes) layers[name] = (await kind.layers?.(name)) ?? (await plainLayers[name]());
  for (const name of spares) layers[name] = await plainLayers[name]();
  const binds = Object.assign({}, ...(await Promise.all(groups.map((group) => group.binds?.()))));
  return await createCluster({ ...kind, nodes, spares, layers, binds, containers: nodes.includes('box') });
}

function specOf(services: Services): string {
  const entries = Object.entries(services).map(([name, { node, needs, params }]) => [
    name,
    { blueprint: name, nodes: [node], needs, params },
  ]);
  const rollout = { strategy: 'all-at-once', nodeDeadline: '20m', gate: { observe: '0s' }, watch: '0s' };
  return stringify({ cluster: 'shoal', rollout, ...declarations, services: Object.fromEntries(entries) });
}

async function adopt(cluster: Cluster): Promise<Record<string, Client>> {
  const host = cluster.lab.host('legacy');
  await host.exec('apt-get update -q');
  await host.install('nginx');
  await host.install('haproxy');
  await host.write(
    '/etc/nginx/conf.d/shop.conf',
    'server { listen 8081; return 200 "nginx by hand, $http_via"; }\n',
  );
  await host.exec(`printf 'listen shop\\n bind :8000\\n http-request set-header via "haproxy by hand"\\n server web 127.0.0.1:8081\\n' >> /etc/haproxy/haproxy.cfg
    systemctl restart nginx haproxy`);
  await cluster.shoal(['host', 'adopt', host.name, '--yes'], { timeoutMs: 300_000 });
  const { spec } = await cluster.ask<RevisionDetail>('revision', 'show');
  await cluster.apply(spec.replaceAll('by hand', 'by Shoal'), 'adopted', { timeoutMs: 300_000 });
  return {
    'adopted-nginx': ['controller', 'curl -s legacy:8000', 'nginx by Shoal'],
    'adopted-haproxy': ['controller', 'curl -s legacy:8000', 'haproxy by Shoal'],
  };
}

async function assertAnswers(t: Test, { lab }: Cluster, clients: Record<string, Client>): Promise<void> {
  await Promise.all(
    Object.entries(clients).map(async ([name, [host, command, expected]]) => {
      let answer = '';
      const isRight = async (): Promise<boolean> => {
        const { stdout, stderr } = await lab.host(host).exec(command, { check: false });
        answer = stdout + stderr;
        return stdout.includes(expected);
      };
      const isAnswered = await lab
        .waitFor(isRight, { what: name, timeoutMs: 300_000, intervalMs: 2000 })
        .catch(() => false);
      t.ok(isAnswered, name, { answer });
    }),
  );
}

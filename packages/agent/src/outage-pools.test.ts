import { once } from 'node:events';
import { createServer } from 'node:net';
import { createLogger, createSigningKey, type MemberView, servingMembers, signNodeList } from '@shoal/common';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { taskNode } from './converge/tasks/task-node.js';
import { templateMember } from './converge/template/context.js';
import { askMember, memberAnswer } from './membership/ask-member.js';
import { MemberPoller } from './membership/member-poller.js';
import { Membership } from './membership/membership.js';
import type { Pools } from './trust/lease/lease-states.js';

const logger = createLogger({ name: 'agent', level: 'silent' });
const network = await ownNetwork('127.119');
const key = createSigningKey();
const hosts = { a: `${network}.1`, b: `${network}.2`, c: `${network}.3`, unlisted: `${network}.4` };
const listed = ['a', 'b', 'c'] as const;
const nodes = Object.fromEntries(listed.map((name) => [name, { site: 'berlin', host: hosts[name] }]));
const list = signNodeList({ digest: '1', base: '', nodes }, key.privateKeyPem);

/** The membership of a node with the service `web`, on real sockets. */
class Node {
  readonly membership: Membership;
  /** The backends, at the last time that templates were notified. */
  backends = '';
  questions = 0;
  #health = 'healthy';
  #draining: string[] = [];
  #pools: Pools = 'live';

  constructor(name: keyof typeof hosts, directory: string) {
    this.membership = new Membership({
      node: name,
      dataDir: `${directory}/${name}`,
      listen: `${hosts[name]}:9896`,
      logger,
      gossip: { profile: 'local' },
      rejoinMs: 50,
      facts: () => ({
        ...{ clusterId: 'c', site: 'berlin', version: '0.3.0', tier: 'free', revision: 1 },
        lease: { state: this.#pools === 'frozen' ? 'degraded' : 'active', leftMs: 0 },
        services: [{ name: 'web', health: this.#health }],
        draining: this.#draining,
      }),
      changed: () => {
        const members = this.membership.pool.nodes().map(templateMember);
        this.backends = servingMembers(members, 'web')
          .map(({ name }) => name)
          .join('');
      },
      controllerSeen: () => undefined,
    });
  }

  static async boot(t: Test, name: keyof typeof hosts, pools: Pools): Promise<Node> {
    const node = new Node(name, t.testdirName);
    t.teardown(() => node.powerCut());
    const { pool, claims, address } = node.membership;
    await pool.load();
    pool.nodeList.receive(list, { clusterId: 'c', manifestPublicKeyPem: key.publicKeyPem });
    await node.use(pools);
    claims.answerWith(async (request) => memberAnswer(request, pool.self, []));
    pool.poller.start({
      ask: (other) => {
        node.questions += 1;
        return askMember(other, { clusterId: 'c', keys: [], listen: address });
      },
      priorities: () => () => 'other',
      intervalMs: 50,
    });
    return node;
  }

  async use(pools: Pools): Promise<void> {
    this.#pools = pools;
    this.membership.pool.usePools(pools);
    if (pools === 'frozen') await this.membership.leave({ publishFacts: true });
    else await this.membership.start([`${hosts.a}:9896`], []);
  }

  report(health: string, draining: string[] = []): void {
    this.#health = health;
    this.#draining = draining;
    this.membership.factsChanged();
  }

  async powerCut(): Promise<void> {
    this.membership.claims.answerWith(undefined);
    await this.membership.stop();
    await this.membership.pool.nodeList.saved();
  }

  uses(names: string): Promise<unknown> {
    return until(`the backends ${names}`, () => this.backends === names);
  }
}

/** Three nodes that have met in the gossip. */
async function cluster(t: Test, pools: Pools): Promise<[Node, Node, Node]> {
  t.testdir({ a: {}, b: {}, c: {}, unlisted: {} });
  const boot = (name: keyof typeof hosts): Promise<Node> => Node.boot(t, name, 'live');
  const all: [Node, Node, Node] = [await boot('a'), await boot('b'), await boot('c')];
  for (const node of all) await node.uses('abc');
  await Promise.all(all.map((node) => node.use(pools)));
  return all;
}

t.test('without a lease, pools follow health and drains, also their own node', async (t) => {
  const [a, b, c] = await cluster(t, 'live');
  b.report('unhealthy');
  c.report('healthy', ['web']);
  await a.uses('a');
  t.equal(a.questions, 0, 'with a lease, nobody is asked');
  await Promise.all([a, b, c].map((node) => node.use('frozen')));
  b.report('healthy');
  await a.uses('ab');
  c.report('healthy');
  await a.uses('abc');
  a.report('unhealthy');
  t.equal(a.backends, 'bc');
});

t.test('a listed node that was down returns, a lost one leaves, and a reboot forgets neither', async (t) => {
  const [a, b, c] = await cluster(t, 'live');
  await c.membership.leave();
  await c.powerCut();
  await a.uses('ab');
  await Promise.all([a, b].map((node) => node.use('frozen')));
  await Node.boot(t, 'unlisted', 'frozen');
  await Node.boot(t, 'c', 'frozen');
  await a.uses('abc');
  await b.powerCut();
  await a.uses('ac');
  await a.powerCut();
  t.match(await Node.boot(t, 'a', 'frozen'), { backends: /^ac$/, questions: 0 });
});

for (const pools of ['live', 'frozen'] as const) {
  t.test(`${pools} pools keep a service without its agent, but its tasks move`, async (t) => {
    const [a, b] = await cluster(t, pools);
    const service = createServer((socket) => socket.destroy()).listen(8080, hosts.b);
    t.teardown(() => service.close());
    await once(service, 'listening');
    const { pool } = a.membership;
    pool.useBackendPorts({ web: [8080] });
    const hasTask = (): boolean =>
      [...'0123456789'].some((task) => taskNode({ service: 'web', task }, pool.nodes()) === 'b');
    t.ok(hasTask());
    b.membership.leaveWith({ next: 'b' });
    await b.membership.leave();
    await b.powerCut();
    await until('the tasks to move', () => !hasTask());
    t.equal(a.backends, 'abc');
    service.close();
    await a.uses('ac');
  });
}

t.test('a host that stays off when all reboot before the lease ends leaves the pool', async (t) => {
  await Promise.all((await cluster(t, 'kept')).map((node) => node.powerCut()));
  const [a, b] = [await Node.boot(t, 'a', 'kept'), await Node.boot(t, 'b', 'kept')];
  await until('the gossip', () => a.membership.pool.hasMet && b.membership.pool.hasMet);
  await t.resolves(Promise.all([a.uses('ab'), b.uses('ab')]));
});

t.test('a host that still trusts its lease follows the others, which have left the gossip', async (t) => {
  const [a, b] = await cluster(t, 'frozen');
  await a.powerCut();
  b.report('unhealthy');
  const again = await Node.boot(t, 'a', 'kept');
  await again.uses('ac');
  t.notOk(again.membership.pool.isRejoining, 'so it runs the tasks that they leave to it');
});

t.test('with new leases, the gossip takes over again', async (t) => {
  const all = await cluster(t, 'frozen');
  const [a] = all;
  await until('answers', () => a.membership.pool.poller.answers.length === 2);
  for (const node of all) {
    await node.use('kept');
    t.equal(a.backends, 'abc');
  }
  await until('the questions to end', () => a.membership.pool.poller.answers.length === 0);
});

t.test('of many nodes, a round asks the urgent ones and a few others, until each had its turn', async (t) => {
  const pool = Array.from(
    { length: 400 },
    (_, at): MemberView => ({
      name: `${at}`,
      address: '',
      state: 'alive',
      tags: {},
      incarnation: 0,
      since: 0,
    }),
  );
  const rounds: string[][] = [];
  const poller = new MemberPoller(() => undefined, logger);
  t.teardown(() => poller.stop());
  poller.watch(pool, pool);
  poller.start({
    intervalMs: 1,
    ask: async ({ name }) => {
      rounds.at(-1)?.push(name);
      return {};
    },
    priorities: () => {
      rounds.push([]);
      return ({ name }) => (name === '399' ? 'urgent' : name.length < 3 ? 'used' : 'other');
    },
  });
  await until('all answers', () => poller.answers.length === pool.length);
  t.ok(rounds.every((names) => names.length === 21 && names.includes('399')));
});

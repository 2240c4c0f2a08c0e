import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { until } from '@shoal/common/testing/until';
import { startController } from '@shoal/controller';
import {
  admin,
  agents,
  apply,
  type ControllersOptions,
  createIssuer,
  ended,
  fixture,
  options,
  specOf,
  startControllers,
  startEtcd,
  startRelay,
} from '@shoal/controller/testing/etcd-faults';
import t, { type Test } from 'tap';
import { procedure } from '../../cluster/procedure.js';

// Two controllers and a simulated agent on a real etcd, on loopback. Requests go to the second controller's REST API.

async function startCluster(t: Test, given: ControllersOptions) {
  const cluster = await startControllers(t, { count: 2, ...given });
  const leader = await cluster.leader();
  await agents(t, leader, ['a']);
  const { token } = await leader.parts.apiTokens.create({ name: 'test', role: 'admin' }, admin);

  /** Repeats a request until its status and body match. */
  async function answers(path: string, expected: RegExp, body?: object): Promise<void> {
    const start = performance.now();
    const found = await until(
      `${path} to match ${expected}`,
      async () => {
        const response = await fetch(`http://${cluster.all[1]?.addresses.http}/api/v1${path}`, {
          headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
          ...(body && { method: 'POST', body: JSON.stringify(body) }),
        });
        const text = `${response.status} ${await response.text()}`;
        if (!expected.test(text)) throw new Error(text);
        return expected.exec(text)?.[0];
      },
      { retryErrors: true, intervalMs: 300 },
    );
    t.pass(`${path} after ${((performance.now() - start) / 1000).toFixed(1)} s: ${found}`);
  }

  const applies = (body: string, expected = /^200/) =>
    answers('/spec/apply', expected, { spec: specOf(body), reason: body });
  /** Applies a change, and waits until the node runs it. */
  async function works(body: string): Promise<void> {
    await applies(body);
    await answers('/rollouts?limit=1', /"status":"succeeded"/);
  }
  return { ...cluster, answers, applies, works };
}

t.jobs = 2;

t.test('etcd without quorum', async (t) => {
  const etcd = await startEtcd(t, { members: 3 });
  const { answers, applies, leader } = await startCluster(t, {
    etcd,
    options: () => ({ electionLeaseS: 8 }),
  });
  const { roster } = await leader();
  for (const member of etcd.members.slice(0, 2)) await member.kill();
  await until('the leader to notice', () => roster?.storeProblem());
  await applies('refused', /^503 .*etcd has no quorum.*more than half of them must be up/);
  await answers('/revisions', /^200 {"revisions":\[\]/);
  await answers('/status', /"text":"[^"]*etcd has no quorum/);
  await etcd.members[0]?.start();
  await applies('accepted');
});

t.test('etcd over its quota', async (t) => {
  const etcd = await startEtcd(t, { flags: ['--quota-backend-bytes=4194304'] });
  const { answers, applies, works } = await startCluster(t, { etcd });
  await t.rejects(async () => {
    for (;;) await etcd.ctl('put', '/other-program', 'x'.repeat(120_000));
  }, /database space exceeded/);
  await answers('/status', /"text":"etcd is over its space quota/);
  await applies('refused', /etcd is over its space quota and refuses all changes.*alarm disarm/);
  const remedy = procedure('Free space', {}, 'guides/etcd.md')('defrag');
  await promisify(execFile)('sh', ['-c', remedy], {
    env: {
      PATH: process.env['PATH'],
      ETCDCTL_ENDPOINTS: etcd.endpoints.join(),
      ETCDCTL_COMMAND_TIMEOUT: '60s',
    },
  });
  await works('accepted');
});

t.test('etcd takes 200 ms per write', async (t) => {
  const etcd = await startEtcd(t);
  const relay = await startRelay(t, etcd.endpoints[0] as string);
  relay.onWrite = (send) => pause(200).then(send);
  const { answers, works, changeLeader, applies } = await startCluster(t, {
    etcd,
    config: { store: { etcd: { endpoints: [relay.url] } } },
  });
  await works('slow');
  await answers('/status', /etcd takes \d+ ms per write/);
  await changeLeader();
  await applies('with the next leader');
});

t.test('etcd is compacted while a controller is away', async (t) => {
  const { etcd, all, start, leader, changeLeader, answers, applies } = await startCluster(t, {});
  await all[1]?.stop();
  const former = await leader();
  await ended(former, (await apply(former, specOf('missed'))).revision);
  await etcd.compact();
  await start(1);
  await until('its return', () => former.roster?.members().every(({ alive }) => alive));
  await changeLeader();
  await answers('/revisions', /^200 .*"reason":"test"/);
  await applies('after');
});

t.test('foreign keys under the prefix', async (t) => {
  const directory = fixture(t);
  const { etcd, settings, answers, works } = await startCluster(t, { directory });
  await etcd.ctl('put', '/taken/key', 'theirs');
  await t.rejects(startController(options(directory, { store: { etcd: etcd.settings('/taken/') } })), {
    message: `The prefix /taken/ in etcd has keys that aren't from this cluster, such as "/taken/key"`,
  });
  for (const key of ['beside', 'data/tokens/theirs']) await etcd.ctl('put', settings.prefix + key, 'theirs');
  await answers('/tokens', /data\/tokens\/theirs\\" in etcd has a value that this cluster didn't write/);
  await works('meanwhile');
  await etcd.ctl('del', `${settings.prefix}data/tokens/theirs`);
  await answers('/tokens', /^200/);
});

t.test('two clusters in one etcd', async (t) => {
  const directory = fixture(t);
  const first = await startCluster(t, { directory });
  await t.rejects(startController(options(directory, { store: { etcd: first.settings } })), {
    message: /^The prefix \S+ in etcd belongs to a cluster with another secrets.key/,
  });
  const second = await startCluster(t, {
    etcd: first.etcd,
    directory: join(directory, 'second'),
    config: { blueprints: [join(directory, 'blueprints')] },
  });
  await first.works('first');
  await second.answers('/revisions', /^200 {"revisions":\[\]/);
  await second.works('second');
});

t.test('the client certificate expires', async (t) => {
  const directory = fixture(t);
  const issue = createIssuer(directory);
  const etcd = await startEtcd(t, { tls: async (host) => issue('server', 30, host) });
  const config = { store: { etcd: { ...etcd.settings(), ...issue('client', 30) } } };
  const { applies, answers } = await startCluster(t, { etcd, directory, config });
  issue('client', 0);
  await answers('/revisions', /^503 .*The client certificate for etcd, \S+, expired on .*without a restart/);
  issue('client', 30);
  await applies('renewed');
});

import { readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { startAgent } from '@shoal/agent';
import { startHostlessAgent } from '@shoal/agent/testing/hostless-agent';
import { type NodeView, type RolloutView, sha256, type UploadView } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { clientOf, network, opened, type RestClient, releases, unpacked } from './released-data.js';

// Two later states of the cluster of 0.3.0. In `canary`, revision 4 changes the gateway on node-1 and node-2, and waits
// after node-1. In `refused`, revision 5 has migrated the application on node-3, and then failed its rehearsal.
// Each archive has the controller's store and uploads, the nodes' identities, and what 0.3.0's API answered.

const release = releases[3];
const patiently = { timeoutMs: 120_000, intervalMs: 200 };

interface Recording {
  readonly stoppedAt: number;
  readonly answers: Record<string, object> & {
    '/nodes': { nodes: NodeView[] };
    '/uploads': { uploads: UploadView[] };
  };
}

/** Wording may change, and a canary's comparison is computed from current traffic. */
const withoutDerived = (key: string, value: unknown): unknown =>
  ['notice', 'message', 'canary'].includes(key) ? undefined : value;

for (const state of ['canary', 'refused']) {
  t.test(`${state}: revisions, rollouts, uploads and manifests are as 0.3.0 left them`, async (t) => {
    const dataDir = await unpacked(t, release, `${state}.tar.gz`);
    const text = await readFile(join(dataDir, '../answers.json'), 'utf8');
    const { stoppedAt, answers } = JSON.parse(text, withoutDerived) as Recording;
    const controller = await opened(t, release, dataDir, () => stoppedAt + Math.round(performance.now()));
    const { get, logIn } = clientOf(controller);
    await logIn('ann');
    const { '/nodes': connected, '/status': _, ...stored } = answers;
    for (const [path, answer] of Object.entries(stored)) {
      // No agent runs here, so a node that waits for its turn soon counts as offline.
      const now = JSON.stringify(await get(path)).replaceAll('"status":"offline"', '"status":"pending"');
      t.hasStrict(JSON.parse(now), answer, path);
    }
    for (const { name, desired, running } of connected.nodes)
      t.hasStrict(await get(`/nodes/${name}`), { desired, running }, `the hashes of ${name}`);
    const { uploads } = answers['/uploads'];
    t.ok(uploads.length >= 2);
    for (const upload of uploads)
      t.equal(sha256((await controller.parts.uploads.read(upload.sha256, 0)).data), upload.sha256);
    t.same((await controller.parts.auditKeeper.verify()).problems, [], 'the audit chain is intact');
  });
}

/** Runs the cluster with this version. The services of node-3 need systemd, so its agent only reports them. */
async function resumed(t: Test, state: string): Promise<RestClient> {
  const dataDir = await unpacked(t, release, `${state}.tar.gz`);
  // TLS uses the real clock.
  const controller = await opened(t, release, dataDir, Date.now);
  for (const [index, start] of [startAgent, startAgent, startHostlessAgent].entries()) {
    const [name, host] = [`node-${index + 1}`, `${network}.1${index + 1}`];
    const file = join(dataDir, '..', name, 'identity.json');
    const identity = JSON.parse(await readFile(file, 'utf8'));
    await writeFile(file, JSON.stringify({ ...identity, gossipSeeds: [], controller: undefined }));
    const agent = await start({
      env: {},
      flags: {
        'node.name': name,
        dataDir: dirname(file),
        'cluster.controller': controller.addresses.grpc,
        'gossip.listen': `${host}:9896`,
        'metrics.listen': `${host}:9899`,
        supervisor: 'process',
        'log.level': 'silent',
      },
    });
    t.teardown(() => agent.stop());
  }
  const client = clientOf(controller);
  await client.logIn('ann');
  await until('the gateways to serve', bodies, { ...patiently, retryErrors: true });
  return client;
}

const bodies = (): Promise<string[]> =>
  Promise.all(
    [11, 12].map(async (host) =>
      (await fetch(`http://${network}.${host}:8080/`, { headers: { connection: 'close' } })).text(),
    ),
  );

async function succeeded({ get }: RestClient): Promise<void> {
  await until(
    'the rollout to succeed',
    async () => (await get<RolloutView>('/rollout')).status === 'succeeded',
    patiently,
  );
}

t.test('the canary still waits, and this version finishes it', async (t) => {
  const client = await resumed(t, 'canary');
  t.strictSame(await bodies(), ['fourth', 'third']);
  t.match(await client.get('/rollout'), { revision: 4, status: 'awaiting-promotion' });
  await client.post('/rollout/promote', {});
  await succeeded(client);
  t.strictSame(await bodies(), ['fourth', 'fourth']);
});

t.test('the refused version is not rolled back, and can be accepted', async (t) => {
  const client = await resumed(t, 'refused');
  t.match(await client.post('/rollout/abort', {}), { error: { message: /old version may not work/ } });
  await client.post('/rollout/retry', { accept: true });
  await succeeded(client);
  t.match(await client.get('/nodes/node-3'), {
    running: { revision: 5, hash: '88f6305e92c59a27b18f419f425cc2c32c62b566db54022ac976bcc24da99a56' },
  });
});

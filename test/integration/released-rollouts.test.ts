import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { startAgent } from '@shoal/agent';
import { startHostlessAgent } from '@shoal/agent/testing/hostless-agent';
import { type NodeView, type RolloutView, sha256, type UploadView } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { checkSpecApplies } from './released-contents.js';
import {
  clientOf,
  network,
  opened,
  type RestClient,
  releases,
  resumeAgent,
  unpacked,
} from './released-data.js';

// Stores with unfinished rollouts. Each archive has the controller's store and uploads, the nodes' identities, and what
// the release's API answered.

const states = {
  /** Revision 4 changes the gateway on node-1 and node-2, and waits after node-1. */
  canary: releases[3],
  /** Revision 5 has migrated the application on node-3, and then failed its rehearsal. */
  refused: releases[3],
  /**
   * Revisions 5, 7 and 9 failed at a port, a task and a health check. Revision 14 was refused after its migration. The
   * canaries of revision 15 (web and docs) and 17 (help) wait, and revision 18 (web) is queued.
   */
  overlapping: releases[4],
};
type State = keyof typeof states;

const patiently = { timeoutMs: 120_000, intervalMs: 200 };

interface Recording {
  readonly stoppedAt: number;
  readonly answers: Record<string, object> & {
    '/nodes': { nodes: NodeView[] };
    '/uploads': { uploads: UploadView[] };
  };
}

/** Wording may change, a canary's comparison is computed from current traffic, and the test logs in. */
const withoutDerived = (key: string, value: unknown): unknown =>
  ['notice', 'message', 'canary', 'lastLoginAt'].includes(key) ? undefined : value;

for (const [state, release] of Object.entries(states)) {
  t.test(
    `${state}: revisions, rollouts, uploads and manifests are as ${release.version} left them`,
    async (t) => {
      const dataDir = await unpacked(t, release, `${state}.tar.gz`);
      const text = await readFile(join(dataDir, '../answers.json'), 'utf8');
      const { stoppedAt, answers } = JSON.parse(text, withoutDerived) as Recording;
      const controller = await opened(t, release, dataDir, () => stoppedAt + Math.round(performance.now()));
      const { get, logIn } = clientOf(controller);
      await logIn('ann');
      const { '/nodes': connected, '/status': _, ...stored } = answers;
      for (const [path, answer] of Object.entries(stored)) {
        // No agent runs here, so a node that waits for its turn soon counts as offline.
        const now = JSON.stringify(await get(path.replace('/timeline?', `$&until=${stoppedAt}&`))).replaceAll(
          '"status":"offline"',
          '"status":"pending"',
        );
        t.hasStrict(JSON.parse(now), answer, path);
      }
      // A node's revision number also depended on the rollouts of services that it doesn't have.
      for (const { name, desired, running } of connected.nodes)
        t.hasStrict(
          await get(`/nodes/${name}`),
          { desired: { hash: desired?.hash }, running: { hash: running?.hash } },
          `the hashes of ${name}`,
        );
      const { uploads } = answers['/uploads'];
      t.ok(uploads.length >= 2);
      for (const upload of uploads)
        t.equal(sha256((await controller.parts.uploads.read(upload.sha256, 0)).data), upload.sha256);
      t.same((await controller.parts.auditKeeper.verify()).problems, [], 'the audit chain is intact');
    },
  );
}

/** Runs the cluster with this version. The services of node-3 need systemd, so its agent only reports them. */
async function resumed(t: Test, state: State): Promise<RestClient> {
  const release = states[state];
  const dataDir = await unpacked(t, release, `${state}.tar.gz`);
  // TLS uses the real clock.
  const controller = await opened(t, release, dataDir, Date.now);
  for (const [index, start] of [startAgent, startAgent, startHostlessAgent].entries())
    await resumeAgent(t, controller, dirname(dataDir), index + 1, start);
  const client = clientOf(controller);
  await client.logIn('ann');
  await until('the gateways to serve', () => bodies(), { ...patiently, retryErrors: true });
  return client;
}

const bodies = (port = 8080): Promise<string[]> =>
  Promise.all(
    [11, 12].map(async (host) =>
      (await fetch(`http://${network}.${host}:${port}/`, { headers: { connection: 'close' } })).text(),
    ),
  );

async function succeeded({ get }: RestClient, revision: number): Promise<void> {
  await until(
    `the rollout of revision ${revision} to succeed`,
    async () => (await get<RolloutView>(`/rollout?revision=${revision}`)).status === 'succeeded',
    patiently,
  );
}

t.test('the canary still waits, and this version finishes it', async (t) => {
  const client = await resumed(t, 'canary');
  t.strictSame(await bodies(), ['fourth', 'third']);
  t.match(await client.get('/rollout'), { revision: 4, status: 'awaiting-promotion' });
  await client.post('/rollout/promote', {});
  await succeeded(client, 4);
  t.strictSame(await bodies(), ['fourth', 'fourth']);
});

t.test('the refused version is not rolled back, and can be accepted', async (t) => {
  const client = await resumed(t, 'refused');
  t.match(await client.post('/rollout/abort', {}), { error: { message: /old version may not work/ } });
  await client.post('/rollout/retry', { accept: true });
  await succeeded(client, 5);
  t.match(await client.get('/nodes/node-3'), {
    running: { revision: 5, hash: '88f6305e92c59a27b18f419f425cc2c32c62b566db54022ac976bcc24da99a56' },
  });
});

t.test('overlapping rollouts end one by one, the queued one follows, and the spec applies', async (t) => {
  const client = await resumed(t, 'overlapping');
  const { get, post } = client;
  // These agents begin without their services, and a newer target would interrupt the first start.
  for (const node of ['node-1', 'node-2'])
    await until(
      `${node} to settle`,
      async () => {
        const { status, services } = await get<NodeView>(`/nodes/${node}`);
        return status === 'ok' && services.length >= 3;
      },
      patiently,
    );
  t.strictSame(await bodies(), ['fourth', 'third']);

  await post('/rollout/promote', { revision: 17 });
  await succeeded(client, 17);
  t.strictSame(await bodies(8083), ['help-2', 'help-2']);
  t.strictSame(await bodies(8082), ['docs-2', 'docs-1'], 'the other canary still waits');
  t.match(await get('/rollout?revision=18'), { status: 'running', queued: Object });

  await post('/rollout/promote', { revision: 15 });
  await succeeded(client, 18);
  t.strictSame(await bodies(8082), ['docs-2', 'docs-2']);
  t.strictSame(await bodies(), ['fifth', 'fifth']);

  t.match(await post('/rollout/abort', { revision: 14 }), { error: { message: /old version may not work/ } });
  await post('/rollout/retry', { revision: 14, accept: true });
  await succeeded(client, 14);

  await succeeded(client, await checkSpecApplies(t, client));
  t.strictSame(await bodies(), ['applied', 'applied']);
});

import { createHash } from 'node:crypto';
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  createSigningKey,
  type HostUpgradeState,
  orderParams,
  readPackageKeys,
  type SigningKey,
  type StagedPackage,
  signPackage,
  type UpgradeOrder,
} from '@shoal/common';
import t from 'tap';
import type { TaskContext } from '../maintenance/task-handler.js';
import { UpgradeTask, type UpgradeTaskOptions } from './upgrade-task.js';

type Phase = HostUpgradeState['phase'];

/** An agent of a version, on a host whose script moves to `next` when it is asked for anything. */
function agent(
  version: string,
  phase: Phase | undefined,
  next?: Phase,
  own: Partial<UpgradeTaskOptions> = {},
) {
  const calls: string[] = [];
  const call = (name: string) => async () => void calls.push(name);
  const state = async (): Promise<HostUpgradeState | undefined> => {
    const now = calls.length > 0 ? next : phase;
    return now && { id: 'a', phase: now, from: '1.0.0', to: '2.0.0', message: 'it broke' };
  };
  const host = { state, install: call('install'), confirm: call('confirm'), rollBack: call('roll back') };
  return {
    calls,
    handler: new UpgradeTask({
      host,
      version,
      directory: '',
      keysFile: '',
      fetchPart: async () => undefined,
      ...own,
    }),
  };
}

function task(order: Partial<UpgradeOrder> = {}, signal = new AbortController().signal): TaskContext {
  const params = orderParams({
    id: 'a',
    action: 'install',
    version: '2.0.0',
    seconds: 60,
    packages: [],
    ...order,
  });
  return { id: '1', params, signal, saved: () => undefined, async save() {}, progress() {}, output() {} };
}

t.test('the new agent confirms only after its gate', async (t) => {
  const { handler, calls } = agent('2.0.0', 'trial', 'upgraded');
  t.equal(await handler.work(task()), 'runs version 2.0.0');
  t.same(calls, []);
  await handler.passed(task());
  t.same(calls, ['confirm']);
});

t.test("after a rollback, the old agent reports it, and doesn't install or confirm", async (t) => {
  const { handler, calls } = agent('1.0.0', 'rolled-back');
  await t.rejects(handler.work(task()), /it broke. The host returned to version 1.0.0/);
  await t.rejects(handler.passed(task()), { code: 'step_failed' });
  t.same(calls, []);
});

t.test('a refusal of the script, or an unfinished upgrade, fails the task', async (t) => {
  await t.rejects(agent('1.0.0', undefined, 'refused').handler.work(task()), /Nothing was installed/);
  await t.rejects(agent('1.0.0', 'rolling-back').handler.prepare(task({ id: 'b' })), {
    code: 'conflict',
  });
});

t.test('the new agent starts a rollback, and the old one ends it', async (t) => {
  const order = { action: 'roll-back', version: '1.0.0' } as const;
  const { handler, calls } = agent('2.0.0', 'upgraded', 'rolling-back');
  await t.rejects(handler.work(task(order, AbortSignal.abort())), { name: 'AbortError' });
  t.same(calls, ['roll back']);
  t.equal(await agent('1.0.0', 'rolled-back').handler.work(task(order)), 'returned to version 1.0.0');
});

t.test('an agent keeps the first keys that it gets, and checks packages itself', async (t) => {
  const root = t.testdir();
  const [directory, keysFile] = [join(root, 'download'), join(root, 'keys.json')];
  const content = Buffer.from('package');
  const { handler } = agent('1.0.0', undefined, undefined, {
    directory,
    keysFile,
    fetchPart: async () => content,
  });
  const [first, second] = [createSigningKey(), createSigningKey()];
  const prepare = (signers: SigningKey[], trusted: SigningKey[], signedAs: Partial<StagedPackage> = {}) => {
    const architecture = process.arch === 'x64' ? 'amd64' : process.arch;
    const sha256 = createHash('sha256').update(content).digest('hex');
    const packages = ['shoal', 'shoal-agent'].map((name) => {
      const one = { name, version: '2.0.0', architecture, bytes: content.length, sha256 };
      const keys = signers.map(({ privateKeyPem }) => privateKeyPem);
      return keys.length === 0 ? one : { ...one, signature: signPackage({ ...one, ...signedAs }, keys) };
    });
    return handler.prepare(task({ packages, keys: trusted.map(({ publicKeyPem }) => publicKeyPem) }));
  };
  await t.rejects(prepare([], [first]), /isn't signed/);
  t.same([directory, keysFile].filter(existsSync), []);
  await prepare([], []);
  t.equal(readdirSync(directory).length, 2, 'without a key, any package is taken');

  await prepare([first], [first]);
  await t.rejects(prepare([], []), /isn't signed/, 'the controller no longer checks');
  await t.rejects(prepare([second], [second]), /no valid signature/, 'the controller has another key');
  await t.rejects(prepare([first], [first], { sha256: 'other' }), /was changed/);
  await t.rejects(prepare([first], [first], { version: '0.9.0' }), /another package/);
  for (const trusted of [[first, second], []]) await prepare([first], trusted);
  t.same(
    await readPackageKeys(keysFile),
    [first.publicKeyPem],
    "the controller's word adds no key, and can't drop all",
  );

  await prepare([first, second], [second]);
  await prepare([second], [second]);
  await t.rejects(prepare([first], [first]), /no valid signature/, 'after a release with both keys');
  writeFileSync(keysFile, '[');
  await t.rejects(prepare([], []), /isn't a list of Ed25519 public keys/);
});

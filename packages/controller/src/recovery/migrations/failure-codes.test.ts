import { type FailureView, failureReason, quotingText, redactFailure, wordParts } from '@shoal/common';
import t from 'tap';
import { getJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import { MemoryStore } from '../../base/store/memory-store.js';
import { gitSourceKey } from '../../changes/git/source.js';
import { nameFailedNodes } from './failed-nodes.js';
import { codesOf, giveFailuresCodes, rewordGitAdvice } from './failure-codes.js';

const advice = (how: string) =>
  `It is gone. If that is intended, ${how} --accept /old, or add "/old" to rollout.gate.accept in the spec`;
const [gone, goneInGit] = [advice('apply it with'), advice('run shoal git retry')];
const invalid = 'the new /etc/a is invalid: nginx exited with 1: bad line';
const rollback = '. Rollback failed: web/conf: no space; really; db/run: secret\nline';

async function converted<T>(key: string, value: object, more: Record<string, object> = {}): Promise<T> {
  const store = new MemoryStore();
  await store.transact({
    writes: Object.entries({ [key]: value, ...more }).map((entry) => putJson(...entry)),
  });
  for (const migrate of [giveFailuresCodes, rewordGitAdvice, nameFailedNodes]) await migrate(store);
  return (await getJson(store, key))?.value as T;
}

t.test("a released sentence's codes make that sentence again", async (t) => {
  const sentences = {
    'It broke': 'other',
    [invalid]: 'config-invalid',
    [gone]: 'other can-accept',
    [`${gone}. web is drained`]: 'other can-accept other-addition',
    [invalid + rollback]: 'config-invalid rollback-failed rollback-also-failed',
    [gone + rollback]: 'other can-accept rollback-failed rollback-also-failed',
  };
  for (const [sentence, codes] of Object.entries(sentences)) {
    const parts = codesOf(sentence);
    t.same([parts.map(({ code }) => code).join(' '), wordParts(parts)], [codes, sentence]);
  }
  t.equal(wordParts(codesOf(`${gone.slice(0, 70)}…`)), gone, 'cut short');
});

t.test("stored failures keep their short reason, and still hide other services' errors", async (t) => {
  const about = { service: 'web', step: 'conf', output: 'bad line', undone: false };
  const { failure } = await converted<{ failure: FailureView }>(`${keys.rolloutNodes(2)}a`, {
    failure: { ...about, message: invalid + rollback },
  });
  t.equal(
    redactFailure(failure, (service) => service === 'web', 'hidden').message,
    `${invalid}. Rollback failed: web/conf: no space; really; db/run: hidden`,
  );
  const { measured } = await converted<{ measured: { failed: { failure: FailureView } } }>(keys.report('a'), {
    measured: { failed: { failure: { ...about, message: invalid } } },
  });
  t.equal(failureReason(measured.failed.failure), 'the new configuration of web is invalid');
});

t.test('stored texts that quote advice can be worded for Git', async (t) => {
  const old = { kind: 'failed', text: `a: ${gone}` };
  const [step, output] = await converted<(typeof old)[]>(`${keys.rolloutEvents(2)}0`, [
    old,
    { ...old, kind: 'output' },
  ]);
  const event = await converted<typeof old>(keys.timelineEvent('1'), old);
  const { watch } = await converted<{ watch: typeof old }>(keys.rollout(2), { watch: old });
  for (const one of [step, event, watch])
    t.same([one?.text, one && quotingText(one, 'git')], [old.text, `a: ${goneInGit}`]);
  t.same(output, { ...old, kind: 'output' }, "a program's output is no advice");
  const progress = (text: string) => ({
    waiting: { text },
    attempts: [{ outcome: { status: 'failed', text } }],
  });
  t.same(await converted(gitSourceKey, { progress: progress(gone) }), { progress: progress(goneInGit) });
});

t.test('a maintenance run names the node that its cause quotes', async (t) => {
  const nodes = {
    [`${keys.maintenanceNodes(1)}0`]: { node: 'a' },
    [`${keys.maintenanceNodes(1)}1`]: { node: 'ab' },
  };
  for (const [cause, more] of [
    ['ab: no space', { failedNode: 'ab' }],
    ['ann aborted it', {}],
  ] as const) {
    const run = { id: 1, cause };
    t.same(await converted(keys.maintenanceRun(1), { run }, nodes), { run: { ...run, ...more } });
  }
});

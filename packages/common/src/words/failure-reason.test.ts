import t from 'tap';
import { coded, wordParts } from '../base/errors/coded-text.js';
import { failureReason, failureText } from './failure-reason.js';

const gone = coded('can-accept', { path: '/old' }, coded('answers-changed', { detail: 'It is gone' }));
const kept = coded('kept-drained', { service: 'web' }, gone);
const rest = 'add "/old" to rollout.gate.accept in the spec. web is drained while other instances serve';

t.test('advice fits the workflow, with codes, without them, and with those of a newer agent', async (t) => {
  const message = `It is gone. If that is intended, apply it with --accept /old, or ${rest}`;
  t.equal(kept.message, message, 'older controllers get the sentence that they know');
  const newer = { message, parts: [{ code: 'constructor', args: {} }, ...kept.parts] };
  for (const failure of [{ ...kept, message: 'other words' }, { message }, newer]) {
    t.equal(
      failureText(failure, 'git'),
      `It is gone. If that is intended, run shoal git retry --accept /old, or ${rest}`,
    );
    t.equal(failureText(failure, 'maintenance'), `It is gone. If that is intended, ${rest}`);
  }
  t.match(failureText({ message: message.slice(0, 70) }, 'git'), 'git retry --accept /old,', 'cut short');
});

t.test('arguments are quoted as they are', async (t) => {
  const { parts } = coded('task-failed', { task: '{detail}', detail: '$& {cause}' });
  t.equal(wordParts(parts), 'the task {detail} failed: $& {cause}');
});

t.test('a failure that an older agent stored can be added to', async (t) => {
  const { message, parts } = coded('kept-drained', { service: 'web' }, { message: 'It broke.' });
  t.equal(message, 'It broke. web is drained while other instances serve');
  t.equal(wordParts(parts), message);
});

t.test('the short reason leaves out the quoted output', async (t) => {
  const about = { service: 'web', output: 'first\nbad line' };
  const invalid = coded('config-invalid', { path: '/etc/a', detail: 'nginx exited with 1: bad line' });
  const released = { message: 'the new /etc/a is invalid: nginx exited with 1: bad line' };
  for (const failure of [{ ...invalid, message: 'other words: bad line' }, released])
    t.equal(failureReason({ ...about, ...failure }), 'the new configuration of web is invalid');
  const ended = coded('last-output', { line: 'bad line' }, coded('process-ended', { service: 'web' }));
  t.equal(failureReason({ ...about, ...ended }), "the process of web didn't stay up");
});

import t from 'tap';
import { coded, wordParts } from '../base/errors/coded-text.js';
import { failureReason, failureText, quoteOf, quotingText, redactFailure } from './failure-reason.js';

const gone = coded('can-accept', { path: '/old' }, coded('answers-changed', { detail: 'It is gone' }));
const kept = coded('kept-drained', { service: 'web' }, gone);
const rest = 'add "/old" to rollout.gate.accept in the spec. web is drained while other instances serve';

t.test('advice fits the workflow', async (t) => {
  t.equal(kept.message, `It is gone. If that is intended, apply it with --accept /old, or ${rest}`);
  const failure = { ...kept, message: 'other words' };
  t.equal(
    failureText(failure, 'git'),
    `It is gone. If that is intended, run shoal git retry --accept /old, or ${rest}`,
  );
  t.equal(failureText(failure, 'maintenance'), `It is gone. If that is intended, ${rest}`);
});

t.test('a failure without codes, or with unknown ones, is shown as it is', async (t) => {
  const { message } = kept;
  for (const failure of [{ message }, { message, parts: [{ code: 'constructor', args: {} }, ...kept.parts] }])
    t.equal(failureText(failure, 'git'), message);
});

t.test('a text that quotes a failure gets its advice, even if the quote is cut short', async (t) => {
  const message = `${kept.message.slice(0, 20)}…`;
  const event = { text: `a failed: ${message}. More`, ...quoteOf({ ...kept, message }) };
  t.equal(quotingText(event, 'git'), `a failed: ${failureText(kept, 'git')}. More`);
  t.same(quoteOf({ message }), {});
  const long = quoteOf(coded('other', { detail: 'x'.repeat(100_000) }));
  t.equal(long.failure?.parts[0]?.args['detail']?.length, 500);
});

t.test(
  "a failed rollback without codes is hidden, because it may quote other services' errors",
  async (t) => {
    const failure = {
      service: 'web',
      step: 'conf',
      message: 'Bad. Rollback failed: db/conf: secret',
      output: '',
    };
    const shown = (more: { undone: boolean; untouched?: boolean }) =>
      redactFailure({ ...failure, ...more }, (service) => service === 'web', 'hidden').message;
    t.same(
      [shown({ undone: false }), shown({ undone: true }), shown({ undone: false, untouched: true })],
      ['hidden', failure.message, failure.message],
    );
  },
);

t.test('arguments are quoted as they are', async (t) => {
  const { parts } = coded('task-failed', { task: '{detail}', detail: '$& {cause}' });
  t.equal(wordParts(parts), 'the task {detail} failed: $& {cause}');
});

t.test('a failure without codes can be added to', async (t) => {
  const { message, parts } = coded('kept-drained', { service: 'web' }, { message: 'It broke.' });
  t.equal(message, 'It broke. web is drained while other instances serve');
  t.equal(wordParts(parts), message);
});

t.test('the short reason leaves out the quoted output', async (t) => {
  const about = { service: 'web', output: 'first\nbad line' };
  const invalid = coded('config-invalid', { path: '/etc/a', detail: 'nginx exited with 1: bad line' });
  t.equal(
    failureReason({ ...about, ...invalid, message: 'other words: bad line' }),
    'the new configuration of web is invalid',
  );
  const ended = coded('last-output', { line: 'bad line' }, coded('process-ended', { service: 'web' }));
  t.equal(failureReason({ ...about, ...ended }), "the process of web didn't stay up");
});

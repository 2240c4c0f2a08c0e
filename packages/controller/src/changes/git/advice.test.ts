import { coded, correctAction, ShoalError } from '@shoal/common';
import t from 'tap';
import { withGitAdvice } from './advice.js';

t.test('advice for Git follows from codes, not from words', async (t) => {
  const { parts } = coded('can-accept', { path: '/old' }, coded('answers-changed', { detail: 'Gone' }));
  const notice = { text: 'It failed', actions: [{ ...correctAction(3), text: 'Other', command: 'words' }] };
  t.match(withGitAdvice({ notice, message: '', nodes: [{ failure: { message: 'other words', parts } }] }), {
    message: 'It failed. Correct the spec and push it: git push.',
    nodes: [{ failure: { message: 'Gone. If that is intended, run shoal git retry --accept /old,' } }],
  });
  const error = new ShoalError('conflict', 'No', { hint: ({ apply }) => `Better ${apply} later` });
  t.strictSame([error.hint, withGitAdvice(error).hint], ['Better apply later', 'Better push later']);
});

t.test("a program's own words stay as they are", async (t) => {
  const answer = {
    failure: coded('task-failed', { task: 'migrate', detail: 'write a migration and apply it' }),
  };
  t.equal(withGitAdvice(answer), answer);
});

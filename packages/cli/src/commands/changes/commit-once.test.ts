import { outcomeUnknown, ShoalError } from '@shoal/common';
import t from 'tap';
import type { ControllerClient } from '../../client/client.js';
import { commitOnce } from './commit-once.js';

const revision = (number: number, author = 'ann') => ({ number, author, specHash: 'hash' });

/** Ann's first answer is lost. `since`: the revisions that the next leader has after the first, newest first. */
async function lose(since: object[] | Error, changed = true) {
  let sent = 0;
  const call = async (operation: string) => {
    if (operation === 'whoami.get') return { name: 'ann' };
    if (sent === 0) return { revisions: [revision(1)] };
    if (since instanceof Error) throw since;
    return { revisions: [...since, revision(1)] };
  };
  const send = async () => {
    sent += 1;
    if (sent === 1) throw outcomeUnknown();
    return { revision: 2, changed };
  };
  const client = { call, hasFailover: true } as unknown as ControllerClient;
  const result = await commitOnce({ note: () => undefined }, client, {
    send,
    specHash: async () => 'hash',
  }).catch(({ reason }) => ({ reason }));
  return { ...result, sent };
}

t.test('a commit is sent again while the tunnel starts, until that has failed', async (t) => {
  const reasons = ['encryption-pending', 'encryption-blocked'] as const;
  const notes: string[] = [];
  let sent = 0;
  const send = () => Promise.reject(new ShoalError(reasons[sent++] ?? 'spec-outdated', 'No tunnel'));
  const client = { hasFailover: false } as ControllerClient;
  await t.rejects(commitOnce({ note: (text) => notes.push(text) }, client, { send }), {
    reason: reasons[1],
    message: 'No tunnel',
  });
  t.match(notes, [/^Waiting for the tunnel/]);
});

t.test('a commit whose answer was lost', async (t) => {
  const committed = { revision: 2, changed: true };
  t.same(await lose([revision(3, 'bob'), revision(2)]), { ...committed, sent: 1 }, 'is found');
  t.same(await lose([]), { ...committed, sent: 2 }, 'is sent again if it is missing');
  t.same(await lose([], false), { ...committed, sent: 2 }, 'is followed if it arrives late');
  t.same(
    await lose([revision(2, 'bob')]),
    { reason: 'spec-outdated', sent: 1 },
    "doesn't overwrite a newer one",
  );
  t.same(
    await lose(new ShoalError('leader-unavailable', '')),
    { reason: 'change-outcome-unknown', sent: 1 },
    'stays unknown without a leader',
  );
});

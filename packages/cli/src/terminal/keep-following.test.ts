import { ShoalError } from '@shoal/common';
import t from 'tap';
import { keepFollowing } from './keep-following.js';

t.test('a wait for a result ends if the controller stays away', async (t) => {
  const context = { interrupted: new AbortController().signal, note: () => {} };
  const open = (): never => {
    throw new ShoalError('server-unreachable', 'gone');
  };
  await t.rejects(
    keepFollowing(context, open, () => {}, { what: 'the upgrade', hint: '', awayMs: 500 }),
    { reason: 'wait-timeout', message: /so the result of the upgrade is unknown/ },
  );
});

import t from 'tap';
import { gateOf, offeredGate } from './gate.js';

t.test('only a rollback, and all-at-once, may restart the last healthy instance', async (t) => {
  const usual = () => gateOf({}, { changedAnswers: 'warn' });
  t.match(offeredGate({}, usual), { keepsAvailable: true }, 'a node that catches up');
  t.same(offeredGate({ isAccepted: true }, usual), { observeMs: 0, keepsAvailable: true });
  t.same(offeredGate({ undo: true, keepOut: ['web'] }, usual), { observeMs: 0, keepOut: ['web'] });
  const atOnce = () => gateOf({ strategy: 'all-at-once' }, { changedAnswers: 'warn' });
  for (const target of [{}, { isAccepted: true as const }])
    t.equal(offeredGate(target, atOnce).keepsAvailable, false);
});

import type { KeySetView } from '@shoal/common';
import { test } from 'tap';
import { nextStepText } from './signing-key.js';

const hour = 3_600_000;

function nextStep(state: string, dueAt: number | null, rotatesAt: number | null): string {
  const keys = [
    { state: 'current', dueAt: null },
    { state, dueAt },
  ];
  const times = { updatedAt: 0, cacheTimeMs: hour, tokenLifetimeMs: hour, rotatesAt };
  return nextStepText({ keys, waitsFor: [], ...times } as unknown as KeySetView);
}

test('the next step is the same before and after the controller has given it a time', async (t) => {
  t.equal(nextStep('previous', null, 720 * hour), 'an old key is removed when its tokens have expired');
  t.match(nextStep('previous', hour, 720 * hour), /^an old key is removed at /);
  t.equal(nextStep('next', null, null), 'the new key signs when cached copies have expired');
  t.match(nextStep('previous', null, hour / 2), /^a new key is published at /);
});

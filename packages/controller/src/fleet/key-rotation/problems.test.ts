import type { KeyHolderView, KeySetView } from '@shoal/common';
import t from 'tap';
import { signingKeyProblems } from './problems.js';

function textsOf(state: KeyHolderView['state'], isWaitedFor: boolean, now: number): string[] {
  const holders = [{ node: 'a', service: 'web', state, problem: 'the reason' }];
  const set = { name: 'login', holders, waitsFor: isWaitedFor ? ['a'] : [], updatedAt: 0 };
  return signingKeyProblems([set as unknown as KeySetView], now).map(({ text }) => text);
}

t.test('an offline node is reported when a rotation waits for it', async (t) => {
  t.match(textsOf('offline', true, 0), [/^The rotation of signing key login waits for a: .*shoal node rm a/]);
  t.strictSame(textsOf('offline', false, 999_000), []);
});

t.test('a refusal is reported at once, a slow node or other keys after two minutes', async (t) => {
  t.match(textsOf('failed', true, 0), [/service web on a refused the keys: the reason/]);
  t.strictSame([textsOf('pending', true, 119_000), textsOf('differs', true, 119_000)], [[], []]);
  t.match(textsOf('pending', true, 120_000), [/waits for a/]);
  t.match(textsOf('differs', false, 120_000), [/^Signing key login isn't confirmed by a/]);
  t.strictSame(textsOf('confirmed', true, 120_000), []);
});

import { seededRandom } from '@shoal/gossip/sim';
import t from 'tap';
import { indexSubstrings } from './substring-index.js';

t.test('it finds exactly the strings that a text includes, at any offset and of any length', async (t) => {
  const random = seededRandom(1);
  const below = (limit: number) => Math.floor(random() * limit);
  // The low byte of š is that of a.
  const textOf = (length: number) => Array.from({ length }, () => 'abš'[below(3)]).join('');
  const cases = Array.from({ length: 2000 }, () => {
    const strings = [...new Set(Array.from({ length: 3 }, () => textOf(1 + below(20))))].sort();
    return { strings, text: textOf(below(12)) + strings[below(strings.length)] + textOf(below(3)) };
  });
  const wrong = cases.filter(
    ({ strings, text }) =>
      [...indexSubstrings(strings)(text)].sort().join() !==
      strings.filter((one) => text.includes(one)).join(),
  );
  t.strictSame(wrong, []);
});

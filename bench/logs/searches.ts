import type { OperationInput } from '@shoal/common';
import { rareWord } from './text.js';

/** The same question to Shoal and to ripgrep. Few lines match, so all have to be searched. */
export interface Search {
  readonly name: string;
  readonly query: Pick<OperationInput<'log.search'>, 'search' | 'grep'>;
  readonly ripgrep: readonly string[];
  /** Seconds for 1 GB. */
  readonly aim?: number;
}

const withText = '"POST","path":"/api/orders/\\d*77","status":"5\\d\\d"';
const withoutText = '[a-f]{20}';

export const searches: readonly Search[] = [
  { name: 'a rare word', query: { search: rareWord }, ripgrep: ['-i', '-w', rareWord], aim: 1 },
  { name: 'the same as a pattern', query: { grep: rareWord }, ripgrep: [rareWord], aim: 3 },
  { name: 'a pattern with frequent words', query: { grep: withText }, ripgrep: [withText], aim: 3 },
  { name: 'a pattern without words', query: { grep: withoutText }, ripgrep: [withoutText], aim: 3 },
  {
    name: 'a pattern for the short form',
    query: { grep: '^5\\d\\d POST /api/orders/\\d*77 ' },
    ripgrep: [withText],
    aim: 3,
  },
  {
    name: 'two fields',
    query: { search: 'status=502 path=/api/orders/1' },
    ripgrep: ['-F', '"path":"/api/orders/1","status":"502"'],
  },
];

import { bytesOfHex, type CorpusEntry, hexOfBytes } from './corpus.js';
import type { EntryPoint } from './entry-point.js';
import type { Case } from './fuzzer.js';
import { minimize } from './minimize.js';
import { ENTRY_POINTS } from './targets.js';
import { tryEntryPoint } from './try-entry-point.js';

/** Longest input that is taken into the corpus, in bytes. */
const MAX_BYTES = 600;

/** The kinds of messages and complaints that an outcome tells of. */
function partsOf(entryPoint: EntryPoint, bytes: Uint8Array): string[] {
  const trial = tryEntryPoint(entryPoint, bytes);
  return 'failure' in trial ? [] : trial.outcome.split(' | ');
}

/** The corpus and, for each part of an outcome that it doesn't have yet, the shortest input found for it. */
export function growCorpus(corpus: readonly CorpusEntry[], found: readonly Case[]): CorpusEntry[] {
  const entries = [...corpus];
  const seen = new Set<string>();
  for (const { door: name, hex } of corpus) {
    const entryPoint = ENTRY_POINTS.get(name);
    if (entryPoint) for (const part of partsOf(entryPoint, bytesOfHex(hex))) seen.add(`${name}: ${part}`);
  }
  const shortFirst = [...found].sort((a, b) => a.bytes.length - b.bytes.length);
  for (const { entryPoint: name, bytes } of shortFirst) {
    const entryPoint = ENTRY_POINTS.get(name);
    if (!entryPoint || name === 'state' || bytes.length > MAX_BYTES) continue;
    for (const part of partsOf(entryPoint, bytes)) {
      if (seen.has(`${name}: ${part}`)) continue;
      const short = minimize(bytes, false, (candidate) => partsOf(entryPoint, candidate).includes(part));
      seen.add(`${name}: ${part}`);
      entries.push({ door: name, what: part, hex: hexOfBytes(short) });
    }
  }
  return entries;
}

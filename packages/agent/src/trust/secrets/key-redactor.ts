import { type NamedValue, noRedactor, type Redactor } from '@shoal/common';

/** Parts of keys are looked up by this many characters. A shorter last line could be any word. */
const prefixLength = 16;
/** The characters of base64, also if it is percent-encoded. */
const alphabet = '[\\w+/=%-]';
const runs = new RegExp(`${alphabet}{${prefixLength},}`, 'g');
/** The base64 of a whole key is shorter than this. */
const longestPart = 16_384;

/**
 * Removes private keys (PEM) from texts: line by line, percent-encoded, or as base64. Every log line passes it,
 * and a balancer may have hundreds of keys with dozens of lines each. So unlike `createRedactor`, it takes the
 * same time for any number of them.
 */
export function keyRedactor(keys: readonly NamedValue[]): Redactor {
  if (keys.length === 0) return noRedactor;
  const byPrefix = new Map<string, NamedValue[]>();
  for (const { name, value: key } of keys) {
    for (const value of partsOf(key)) {
      const prefix = value.slice(0, prefixLength);
      byPrefix.set(prefix, [...(byPrefix.get(prefix) ?? []), { name, value }]);
    }
  }
  const clean = (run: string): string => {
    let cleaned = run;
    for (let at = 0; at + prefixLength <= run.length; at += 1) {
      const found = byPrefix
        .get(run.slice(at, at + prefixLength))
        ?.find(({ value }) => run.startsWith(value, at));
      if (found !== undefined) cleaned = cleaned.replace(found.value, `[secret ${found.name}]`);
    }
    return cleaned;
  };
  const text = (given: string): string => given.replace(runs, clean);
  return { text, finds: (given) => text(given) !== given, whole: withoutLastRun };
}

/** The longest first. */
function partsOf(key: string): string[] {
  const lines = key.split(/\r?\n/).filter((line) => !line.startsWith('-----'));
  const encoded = [key, key.trim()].flatMap((text) => {
    const bytes = Buffer.from(text);
    return [bytes.toString('base64').replace(/=+$/, ''), bytes.toString('base64url')];
  });
  const parts = new Set([...encoded, ...lines, ...lines.map(encodeURIComponent)]);
  return [...parts].filter((part) => part.length >= prefixLength);
}

/** The length of a truncated text without the characters at its end that could begin a part of a key. */
function withoutLastRun(text: string): number {
  const isInRun = new RegExp(alphabet);
  let end = text.length;
  while (end > 0 && text.length - end < longestPart && isInRun.test(text.charAt(end - 1))) end -= 1;
  return end;
}

/** Removes what either of them removes. */
export function bothRedactors(first: Redactor, second: Redactor): Redactor {
  if (first === noRedactor) return second;
  if (second === noRedactor) return first;
  return {
    text: (text) => second.text(first.text(text)),
    finds: (text) => first.finds(text) || second.finds(text),
    whole: (text) => Math.min(first.whole(text), second.whole(text)),
  };
}

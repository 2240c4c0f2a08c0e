/*
 * The package dotenv and Node's parseEnv don't run in browsers. They also skip a wrong line without a word, and cut a
 * password at its first #.
 */

/** In characters. */
const longestEnvFile = 256 * 1024;
const mostVariables = 500;

const blank = /\s+|#[^\n]*/y;
const assignment = /(?:export[^\S\n]+)?([A-Za-z_]\w*)(?:[^\S\n]*=|:(?=[^\S\n]))/y;
/** Compose takes its value from the environment, which isn't known here. In capitals, unlike a stray word. */
const bareName = /(?:export[^\S\n]+)?[A-Z_][A-Z0-9_]*[^\S\n]*(?=\n|$)/y;
const opening = /[^\S\n]*["'`“„‘]/y;
const quoted = /[^\S\n]*(?:"((?:[^"\\]|\\.)*)"|'((?:\\'|[^'])*)'|`([^`]*)`)[^\S\n]*(?=#|\n|$)/sy;
const restOfLine = /[^\n]*/y;
const escapes: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', '"': '"', '\\': '\\', $: '$' };

/**
 * The values of a `.env` file by name, or its first mistake, which never quotes the file. The last value of a name
 * counts. Nothing is expanded.
 */
export function parseEnvFile(content: string): Map<string, string> | { readonly mistake: string } {
  if (content.length > longestEnvFile) return { mistake: `It is larger than ${longestEnvFile / 1024} KiB` };
  const text = content.replace(/\r\n?/g, '\n');
  const values = new Map<string, string>();
  let at = 0;
  const take = (pattern: RegExp): RegExpExecArray | null => {
    pattern.lastIndex = at;
    const match = pattern.exec(text);
    at += match?.[0].length ?? 0;
    return match;
  };
  const wrong = (why: string) => ({ mistake: `Line ${text.slice(0, at).split('\n').length}: ${why}` });
  while (at < text.length) {
    if (take(blank) ?? take(bareName)) continue;
    const name = take(assignment)?.[1];
    if (name === undefined) return wrong('expected NAME=value, with only letters, digits and _ in the name');
    const [, double, single, backtick] = take(quoted) ?? [];
    const value =
      double?.replace(/\\(.)/gs, (all, char) => escapes[char] ?? all) ??
      single?.replaceAll("\\'", "'") ??
      backtick;
    if (value === undefined && take(opening))
      return wrong('a quoted value must start and end with the same straight quote');
    values.set(name, value ?? (take(restOfLine)?.[0] ?? '').replace(/\s#.*/s, '').trim());
    if (values.size > mostVariables) return { mistake: `It has more than ${mostVariables} variables` };
  }
  return values;
}

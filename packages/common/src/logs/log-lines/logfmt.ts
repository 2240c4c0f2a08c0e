import { presentFields } from './fields.js';
import { timeNames, timeOfMembers } from './json-line.js';
import { maxFields, type ParsedLine } from './parsed-line.js';

const pair = /([^\s="]+)=(?:"([^"\\]*(?:\\.[^"\\]*)*)"|([^\s"]*))(?:\s+|$)/y;
const escaped: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', '"': '"', '\\': '\\' };

/**
 * Pairs such as `level=info msg="two words"`. The first 32 become fields. A line with anything else has none, so that
 * an equals sign in a sentence makes no field.
 */
export function parseLogfmt(line: string): ParsedLine {
  const pairs: [string, string][] = [];
  for (pair.lastIndex = 0; pair.lastIndex < line.length && pairs.length < maxFields;) {
    const [, key, quoted, bare = ''] = pair.exec(line) ?? [];
    if (key === undefined) return { fields: {} };
    pairs.push([key, quoted?.replace(/\\(.)/g, (whole, mark: string) => escaped[mark] ?? whole) ?? bare]);
  }
  const time = pairs.find(([key, value]) => timeNames.includes(key) && timeOfMembers([value]) !== undefined);
  const at = time && timeOfMembers([time[1]]);
  const fields = presentFields(Object.fromEntries(pairs.filter((one) => one !== time)));
  return at === undefined ? { fields } : { at, fields };
}

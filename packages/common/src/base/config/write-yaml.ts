import { loadYaml } from '../lazy.js';
import { isMapping } from './is-mapping.js';

const plainText = /^[\w/]([\w./@+-]|[: ](?=[\w/]))*$/;
/** Lines that a literal block keeps without further indicators. */
const literalText = /^\S[^\p{C}]*(\n+ *[^\s\p{C}][^\p{C}]*)+\n?$/u;
const longestInline = 60;

/** A value as YAML on one line. It is valid in block and in flow style. */
export function inlineYaml(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(inlineYaml).join(', ')}]`;
  if (isMapping(value)) {
    const pairs = Object.entries(value).map(([key, member]) => `${inlineYaml(key)}: ${inlineYaml(member)}`);
    return pairs.length === 0 ? '{}' : `{ ${pairs.join(', ')} }`;
  }
  const isPlain = typeof value === 'string' && plainText.test(value) && loadYaml().parse(value) === value;
  return isPlain ? value : JSON.stringify(value);
}

/** The lines of an entry in block style, as people write specs. `lead`: `KEY:` or `-`. */
export function blockYaml(lead: string, value: unknown): string[] {
  const indented = (lines: readonly string[]) => lines.map((line) => (line === '' ? '' : `  ${line}`));
  if (typeof value === 'string' && literalText.test(value)) {
    const lines = value.replace(/\n$/, '').split('\n');
    return [`${lead} ${value.endsWith('\n') ? '|' : '|-'}`, ...indented(lines)];
  }
  if (isShort(value)) return [`${lead} ${inlineYaml(value)}`];
  const lines = Object.entries(value as object).flatMap(([key, member]) =>
    blockYaml(Array.isArray(value) ? '-' : `${inlineYaml(key)}:`, member),
  );
  return lead === '-' ? [`- ${lines[0]}`, ...indented(lines.slice(1))] : [lead, ...indented(lines)];
}

/** Scalars, short lists of them, and references such as `{ secret: NAME }`. */
function isShort(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return true;
  const members = Object.values(value);
  if (members.some((member) => typeof member === 'object')) return false;
  if (Array.isArray(value)) return inlineYaml(value).length <= longestInline;
  return (
    members.length === 0 ||
    /^(secret|certificate|signingKey|(address|host)(,via)?|site)$/.test(Object.keys(value).join())
  );
}

/** Colors a text for a terminal, or returns it unchanged if colors are off. */
export type Paint = (text: string) => string;

/** The colors that the command uses, by meaning. */
export interface Palette {
  readonly good: Paint;
  readonly bad: Paint;
  readonly warn: Paint;
  readonly dim: Paint;
  readonly bold: Paint;
}

const plain: Paint = (text) => text;
const escapeCharacter = String.fromCharCode(27);
const code =
  (n: number): Paint =>
  (text) =>
    `${escapeCharacter}[${n}m${text}${escapeCharacter}[0m`;

/** Returns colors if the stream is a terminal and NO_COLOR isn't set (https://no-color.org). */
export function palette(
  stream: { isTTY?: boolean | undefined },
  env: NodeJS.ProcessEnv = process.env,
): Palette {
  const on = stream.isTTY === true && (env['NO_COLOR'] ?? '') === '' && env['TERM'] !== 'dumb';
  if (!on) return { good: plain, bad: plain, warn: plain, dim: plain, bold: plain };
  return { good: code(32), bad: code(31), warn: code(33), dim: code(2), bold: code(1) };
}

/** A duration in its largest unit: `12s`, `5m`, `3h`, `4d`. */
function length(ms: number): string {
  const seconds = Math.max(0, Math.round(ms / 1000));
  if (seconds < 60) return `${seconds}s`;
  if (seconds < 3600) return `${Math.floor(seconds / 60)}m`;
  if (seconds < 86_400) return `${Math.floor(seconds / 3600)}h`;
  return `${Math.floor(seconds / 86_400)}d`;
}

/** The time since `at`: `for 12s`, `for 5m`. */
export function lasting(at: number, now: number = Date.now()): string {
  return `for ${length(now - at)}`;
}

/** The time until `until`: `12s`, `5m`, `3h`, `4d`. */
export function left(until: number, now: number = Date.now()): string {
  return length(until - now);
}

/** A time relative to now: `12s ago`, `5m ago`, `3h ago`, `4d ago`; `-` for null. */
export function ago(at: number | null, now: number = Date.now()): string {
  if (at === null) return '-';
  return `${length(now - at)} ago`;
}

/** Local date and time to the second: `2026-03-01 14:05:09`; `-` for an impossible one. */
export function localTime(at: number): string {
  const d = new Date(at - new Date(at).getTimezoneOffset() * 60_000);
  return Number.isNaN(d.getTime()) ? '-' : d.toISOString().slice(0, 19).replace('T', ' ');
}

/** The first 12 digits of a hash, enough to tell hashes apart; `-` for none. */
export function shortHash(hash: string | undefined): string {
  return hash === undefined || hash === '' ? '-' : hash.slice(0, 12);
}

/** Replaces control characters, so that text from services and other hosts can't control the terminal. */
export function printable(text: string): string {
  let out = '';
  for (const char of text) {
    const point = char.codePointAt(0) ?? 0;
    const control = (point < 0x20 && char !== '\t' && char !== '\n') || (point >= 0x7f && point < 0xa0);
    out += control ? `\\x${point.toString(16).padStart(2, '0')}` : char;
  }
  return out;
}

/** The colors of a palette, and Windows line ends. */
const harmless = new RegExp(`(${escapeCharacter}\\[(?:[012]|3[123])m|\r\n)`);

/** Writes a text. On a terminal, control characters are shown instead of obeyed; pipes and files get it unchanged. */
export function writeTo(
  stream: { isTTY?: boolean | undefined; write(text: string): unknown },
  text: string,
): void {
  const parts = stream.isTTY === true ? text.split(harmless) : undefined;
  stream.write(parts?.map((part, index) => (index % 2 === 1 ? part : printable(part))).join('') ?? text);
}

/** JSON and a line end. It also escapes the control characters that JSON allows, because terminals obey them. */
export function jsonLine(value: unknown, indent?: number): string {
  const escaped = (char: string): string => `\\u00${char.charCodeAt(0).toString(16)}`;
  return `${JSON.stringify(value, null, indent)}\n`.replace(/[\x7f-\x9f]/g, escaped);
}

/** A warning from the controller, as one line. */
export function warningText(warning: string, paint: Palette): string {
  return `${paint.warn('warning:')} ${printable(warning)}`;
}

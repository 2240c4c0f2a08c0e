import { problemsError } from '../errors/problems.js';
import type { ShoalError } from '../errors/shoal-error.js';
import { binaryKind } from './binary-kind.js';
import { guessEncoding } from './guess-encoding.js';

/*
 * All user files are decoded here. The console uses this too, so it only imports what works in browsers.
 */

/**
 * Decodes a text file: UTF-8 or UTF-16, with or without a byte-order mark, which is removed. Line ends stay
 * unchanged. UTF-16 without a mark is accepted only if it is unambiguous.
 *
 * @param name - the start of error messages: the file's path, or `standard input`
 * @throws ShoalError `invalid_input` for other content, with the first line that isn't UTF-8, the probable
 * encoding, and how to convert it
 */
export function decodeText(bytes: Uint8Array, name: string): string {
  const utf16 = utf16Of(bytes);
  if (utf16 !== undefined) return decodeUtf16(bytes, utf16, name);
  const text = tryDecode(bytes, 'utf-8');
  if (text === undefined) throw notUtf8(bytes, name);
  const nul = text.indexOf('\0');
  if (nul >= 0) throw notText(name, lineAt(text, nul), 'it has a NUL byte');
  return text;
}

/**
 * Converts all line ends to `
 * `. Windows uses `\r
 * `, and old Macs used `\r`.
 */
export function withPlainLineEnds(text: string): string {
  return text.includes('\r') ? text.replace(/\r\n?/g, '\n') : text;
}

type Utf16 = 'utf-16le' | 'utf-16be';

function utf16Of(bytes: Uint8Array): Utf16 | undefined {
  const [first, second] = bytes;
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  if (first === 0xfe && second === 0xff) return 'utf-16be';
  return (['utf-16le', 'utf-16be'] as const).find((encoding) => isUnmistakable(bytes, encoding));
}

/**
 * Whether this is UTF-16 without a mark: at least half of the first characters are ASCII, and none is a
 * control character, as in binary content.
 */
function isUnmistakable(bytes: Uint8Array, encoding: Utf16): boolean {
  if (bytes.length < 4 || bytes.length % 2 !== 0 || !bytes.subarray(0, 512).includes(0)) return false;
  const text = tryDecode(bytes, encoding)?.slice(0, 256);
  // biome-ignore lint/suspicious/noControlCharactersInRegex: that is what tells text from binary content
  if (text === undefined || /[\0-\x08\x0e-\x1f\ufffe\uffff]/.test(text)) return false;
  return text.replace(/[^\t-\r -~]/g, '').length * 2 >= text.length;
}

function decodeUtf16(bytes: Uint8Array, encoding: Utf16, name: string): string {
  const text = tryDecode(bytes, encoding);
  if (text === undefined) throw notText(name, 1, 'it starts as UTF-16, but is damaged or truncated');
  const nul = text.indexOf('\0');
  if (nul >= 0) throw notText(name, lineAt(text, nul), 'it has a NUL character');
  return text;
}

function tryDecode(bytes: Uint8Array, encoding: Utf16 | 'utf-8'): string | undefined {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    return undefined;
  }
}

function lineAt(text: string, offset: number): number {
  return withPlainLineEnds(text.slice(0, offset)).split('\n').length;
}

function notText(name: string, line: number, why: string): ShoalError {
  const position = { file: name, line, column: 1 };
  return problemsError([{ message: `not a text file: ${why}`, position }], 'text-invalid');
}

function notUtf8(bytes: Uint8Array, name: string): ShoalError {
  const kind = binaryKind(bytes, name);
  if (kind !== undefined) {
    const position = { file: name, line: 1, column: 1 };
    return problemsError([{ message: `not a text file: ${kind.what}`, position }], 'text-invalid', {
      hint: kind.hint,
    });
  }
  if (hasControls(bytes)) throw notText(name, 1, 'it has binary content');
  const { line, column, text } = firstBadLine(bytes);
  const { encoding, hint } = guessEncoding(bytes, text, name);
  const message = `not UTF-8 text; ${encoding}`;
  return problemsError([{ message, position: { file: name, line, column } }], 'text-invalid', { hint });
}

/** Whether there are control characters that text doesn't contain in any encoding based on ASCII. */
function hasControls(bytes: Uint8Array): boolean {
  return bytes
    .subarray(0, 4096)
    .some((byte) => byte < 32 && !(byte >= 9 && byte <= 13) && byte !== 26 && byte !== 27);
}

/** In UTF-8, a line-end byte is never part of another character, so each line can be checked separately. */
function firstBadLine(bytes: Uint8Array): { line: number; column: number; text: Uint8Array } {
  let line = 1;
  let start = 0;
  for (let at = 0; at <= bytes.length; at += 1) {
    const isReturn = bytes[at] === 13 && bytes[at + 1] !== 10;
    if (at < bytes.length && bytes[at] !== 10 && !isReturn) continue;
    const text = bytes.subarray(start, at);
    if (tryDecode(text, 'utf-8') === undefined) {
      return { line, column: new TextDecoder().decode(text).indexOf('\ufffd') + 1, text };
    }
    line += 1;
    start = at + 1;
  }
  return { line: 1, column: 1, text: bytes };
}

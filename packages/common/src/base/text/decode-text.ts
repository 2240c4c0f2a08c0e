import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';
import { problemsError } from '../errors/problems.js';

/*
 * All user files are decoded here. The console uses this too, so it only imports what works in browsers.
 */

/** Decodes UTF-8, or UTF-16 that starts with a byte order mark. The mark is removed, and invalid bytes become U+FFFD. */
export const decodeLossy: (bytes: Uint8Array) => string = legacyHookDecode;

/**
 * Decodes a text file like `decodeLossy`, but refuses one that has lost a character. Line ends stay unchanged.
 *
 * @param name - the start of the error's message: the file's path, or `standard input`
 * @throws ShoalError `text-invalid`, with the place of the first NUL or U+FFFD
 */
export function decodeText(bytes: Uint8Array, name: string): string {
  const text = decodeLossy(bytes);
  const unreadable = text.search(/[\0\ufffd]/);
  if (unreadable < 0) return text;
  const lines = withPlainLineEnds(text.slice(0, unreadable + 1)).split('\n');
  const position = { file: name, line: lines.length, column: lines.at(-1)?.length ?? 1 };
  throw problemsError([{ message: "this character can't be read as UTF-8 text", position }], 'text-invalid', {
    hint: 'Save the file as UTF-8, and check that character. A certificate or key must be in the format PEM.',
  });
}

/** Converts all line ends to LF. Windows uses CRLF, and old Macs used CR. */
export function withPlainLineEnds(text: string): string {
  return text.includes('\r') ? text.replace(/\r\n?/g, '\n') : text;
}

/** The probable encoding of a text that isn't UTF-8, and how to convert it. */
export interface EncodingGuess {
  readonly encoding: string;
  readonly hint: string;
}

/**
 * Letters of Western European languages in code page 850. In Windows-1252, these bytes are undefined or
 * punctuation, which doesn't occur within words.
 */
const dosLetter = /[A-Za-z][\x81-\x84\x87\x88\x94][a-z]/;
/** Words in other scripts have many high bytes in a row. */
const otherScript = /[\x80-\xff]{4}/;
const saveAsUtf8 = 'Save the file as UTF-8 in your editor, or convert it';

/**
 * Guesses a text's encoding for the error message. It is never used to convert the text.
 *
 * @param bytes - the whole file
 * @param badLine - the first line that isn't UTF-8
 */
export function guessEncoding(bytes: Uint8Array, badLine: Uint8Array, name: string): EncodingGuess {
  const line = latin1(badLine);
  if (isMostlyUtf8(bytes)) {
    return {
      encoding: 'a character here is in another encoding than the rest of the file',
      hint: 'Type this character again in an editor that saves UTF-8.',
    };
  }
  if (otherScript.test(line)) {
    return {
      encoding: 'it is probably in an older encoding, such as Windows-1251, GB18030 or Shift_JIS',
      hint: `${saveAsUtf8}: ${command('ENCODING', name)}`,
    };
  }
  const isDos = dosLetter.test(line);
  return {
    encoding: `its encoding is probably ${isDos ? 'code page 850 (the Windows command prompt)' : 'Windows-1252 or ISO-8859-1'}`,
    hint: `${saveAsUtf8}: ${command(isDos ? 'CP850' : 'WINDOWS-1252', name)}`,
  };
}

/** Whether the text contains valid non-ASCII UTF-8, which is unlikely to happen by chance. */
function isMostlyUtf8(bytes: Uint8Array): boolean {
  return /[^\0-\x7f\ufffd]/.test(new TextDecoder().decode(bytes));
}

function latin1(bytes: Uint8Array): string {
  return Array.from(bytes.subarray(0, 4096), (byte) => String.fromCharCode(byte)).join('');
}

function command(encoding: string, name: string): string {
  const file = /^[\w./-]+$/.test(name) ? name : 'FILE';
  return `iconv -f ${encoding} -t UTF-8 ${file} > NEW-FILE`;
}

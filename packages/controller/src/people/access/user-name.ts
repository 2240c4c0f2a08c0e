import { ShoalError } from '@shoal/common';

const longest = 64;
const allowed = /^[\p{L}\p{N}][\p{L}\p{M}\p{N}._@+'・-]*$/u;
/** Some letters and marks are invisible too, such as the Hangul filler and variation selectors. */
const invisible = /\p{Default_Ignorable_Code_Point}/u;
/** Persian and Indic keyboards put joiners inside words. They only change the shape of letters. */
const joiners = /\u200c|\u200d/g;
/** These scripts have letters that look the same. */
const similarScripts = [/\p{Script=Latin}/u, /\p{Script=Cyrillic}/u, /\p{Script=Greek}/u];

function normalized(name: string): string {
  return name.replace(joiners, '').normalize('NFKC').trim();
}

/** The form in which names are compared: case, width and the encoding of accents make no difference. */
export function nameKey(name: string): string {
  // Upper case joins letters that have two lower-case forms, such as σ and ς.
  const folded = normalized(name).toLowerCase().toUpperCase().toLowerCase();
  return folded.replaceAll('i\u0307', 'i').normalize('NFKC');
}

/**
 * Checks the name of a new user, and returns it normalized.
 * @throws ShoalError `user-name-invalid`
 */
export function checkUserName(typed: string): string {
  const name = normalized(typed);
  const message = problemOf(name);
  if (message === undefined) return name;
  throw new ShoalError('user-name-invalid', message, { problems: [{ path: '/name', message }] });
}

function problemOf(name: string): string | undefined {
  if (invisible.test(name)) return 'The user name contains an invisible character';
  if (!allowed.test(name) || [...name].length > longest)
    return `The user name must have 1 to ${longest} letters, digits or . _ @ + ' - and start with a letter or digit`;
  const isMixed = (word: string) => similarScripts.filter((script) => script.test(word)).length > 1;
  if (name.split(/[._@+-]/).some(isMixed))
    return 'The user name mixes Latin, Cyrillic or Greek letters in one word, so it could look like another name';
  return undefined;
}

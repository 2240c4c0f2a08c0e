import type { YAMLError } from 'yaml';
import { oddCharacters } from '../text/odd-characters.js';
import { commentMessage } from './misread-json.js';
import type { Diagnostic } from './yaml-places.js';

/**
 * The parser errors worth showing: all duplicate keys, but only the first of the other errors, which usually
 * causes the rest. Misread JSON before that error is the more likely cause.
 */
export function syntaxDiagnostics(
  errors: readonly YAMLError[],
  text: string,
  [misread]: readonly Diagnostic[],
): Diagnostic[] {
  const syntax = errors.filter(({ code }) => code !== 'DUPLICATE_KEY');
  const [first] = syntax.sort((a, b) => a.pos[0] - b.pos[0]);
  if (first !== undefined && text.trimStart().startsWith('```')) {
    return [{ message: 'remove the Markdown fence (```) around the text', offset: text.indexOf('```') }];
  }
  if (first !== undefined && misread !== undefined && misread.offset <= first.pos[0]) return [misread];
  const duplicates = errors.filter(
    ({ code, pos }) => code === 'DUPLICATE_KEY' && pos[0] < (first?.pos[0] ?? Infinity),
  );
  const shown = first === undefined ? duplicates : [...duplicates, first];
  return shown.map((error) => ({ message: messageOf(error, text), offset: error.pos[0] }));
}

function messageOf({ code, message, pos }: YAMLError, text: string): string {
  if (code === 'DUPLICATE_KEY') {
    const key = /^[^:\n]*/.exec(text.slice(pos[0]))?.[0]?.trim() ?? '';
    const instead = key === '<<' ? '; merge several mappings with <<: [*one, *other]' : '';
    return `duplicate key "${key.replace(/^(["'])(.*)\1$/, '$2')}"${instead}`;
  }
  const tag = code === 'TAG_RESOLVE_FAILED' ? /!(file|include)$/.exec(message)?.[0] : undefined;
  if (tag !== undefined)
    return `${tag} takes one path, and only works in the spec files of a folder: shoal plan FOLDER`;
  if (code === 'MULTIPLE_DOCS') return 'expected one document, found several';
  if (/^\s*\/[/*]/.test(text.slice(pos[0]))) return commentMessage;
  return `YAML syntax: ${message.split('\n')[0]}${oddCharacters(lineAround(text, pos[0]))}`;
}

/** The line at an offset, without its comment. */
function lineAround(text: string, offset: number): string {
  const start = text.lastIndexOf('\n', offset - 1) + 1;
  return (text.slice(start).split('\n', 1)[0] ?? '').replace(/(^|\s)#.*$/, '');
}

import { escapeText } from '../../base/text/escape-text.js';

/** A word also begins after an escape in JSON, and after the color of a terminal. The index of packs has the same rule. */
const wordStart = String.raw`(?:(?<![a-z0-9])|(?<=\\(?:[nrt]|u[0-9a-f]{4})|[[;]\d{0,3}m))`;

/** Finds a text as whole words, in any case. `isPrefix`: the last one can go on. */
export function wordPattern(text: string, isPrefix: boolean): RegExp {
  const literal = escapeText(text);
  // Looking back afterwards lets V8 search for the text first.
  const start = /^[a-z0-9]/i.test(text) ? `(?<=${wordStart}${literal})` : '';
  const end = !isPrefix && /[a-z0-9]$/i.test(text) ? '(?![a-z0-9])' : '';
  return new RegExp(`${literal}${start}${end}`, 'i');
}

import type { JsonSchema } from '@shoal/common';
import { isMapping } from '@shoal/common/words';
import { type Context, createContext } from 'preact';
import { properties } from './inputs.js';

/** What the user looks for in a form. Empty: nothing, so the form is as usual. */
export const SettingSearch: Context<string> = createContext('');

const plain = (text: string) => text.toLowerCase().replace(/[^\p{L}\p{N}]+/gu, '');

/** Whether a text has all words of a search. `rate limit` is in `rateLimit`. */
export function hasWords(text: string, search: string): boolean {
  return search.split(/\s+/).every((word) => plain(text).includes(plain(word)));
}

/** The settings directly in a mapping, or in the entries of a list or of a mapping with free keys. */
function innerSettings(schema: JsonSchema): (readonly [string, JsonSchema])[] {
  const entries = [schema['items'], schema['additionalProperties']].filter(isMapping);
  return [...Object.entries(properties(schema)), ...entries.flatMap(innerSettings)];
}

/** Tells whether a setting is one that is looked for. */
export type Matcher = (key: string, schema: JsonSchema) => boolean;

/** Whether any setting within `schema` matches, at any depth. */
export function hasMatch(schema: JsonSchema, matches: Matcher): boolean {
  return innerSettings(schema).some(([key, own]) => matches(key, own) || hasMatch(own, matches));
}

/** How many settings a schema has, at any depth. */
export function countSettings(schema: JsonSchema): number {
  return innerSettings(schema).reduce((sum, [, own]) => sum + 1 + countSettings(own), 0);
}

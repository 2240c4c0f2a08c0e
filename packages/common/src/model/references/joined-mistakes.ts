import { formatPath } from '../../base/config/describe-mistake.js';
import type { Mistake } from '../../base/config/schema-mistakes.js';
import type { DocumentPath } from '../../base/config/yaml-document.js';
import type { ParameterSchema } from '../blueprint/blueprint.js';
import { schemaAt, schemaPlaces } from '../blueprint/schema-places.js';
import { joinedTextsAmong, withJoined } from './joined-texts.js';
import { parameterMistakes } from './parameters.js';

/**
 * Checks the texts in parts within a value that `parameterMistakes` has accepted. One without references must fit its
 * schema as a whole. The others must not have a character, or a length, that the schema rules out.
 */
export function joinedMistakes(schema: ParameterSchema, value: unknown, base: DocumentPath): Mistake[] {
  const joins = joinedTextsAmong(schemaPlaces(schema, value, []));
  const known = joins.filter(({ parts }) => parts.every((part) => typeof part === 'string'));
  const whole = known.length === 0 ? [] : parameterMistakes(schema, withJoined(value, known), base);
  const partial = joins
    .filter((join) => !known.includes(join))
    .flatMap(({ path, parts }): Mistake[] => {
      const { pattern, maxLength, expected = `text that matches ${pattern}` } = schemaAt(schema, path) ?? {};
      const characters = [...parts.filter((part) => typeof part === 'string').join('')];
      const place = [...base, ...path];
      const mistake = (text: string): Mistake[] => [
        { path: place, part: 'value', message: `${formatPath(place)}: expected ${text}` },
      ];
      if (typeof maxLength === 'number' && characters.length > maxLength)
        return mistake(`at most ${maxLength} characters, found more in its parts`);
      const wrong =
        typeof pattern === 'string' ? [...new Set(characters)].find(isRuledOutBy(pattern)) : undefined;
      return wrong === undefined
        ? []
        : mistake(`${expected}, found ${JSON.stringify(wrong)} in one of its parts`);
    });
  return [...whole, ...partial];
}

/** Quantifiers in braces and the starts of groups, then classes, escapes and single characters. */
const tokens =
  /\{[\d,]+\}|\(\?(?:<?[=!]|:|<\w+>)|\[(?:\\.|[^\]\\])*\]|\\(?:[pPu]\{[^}]+\}|u\w{4}|x\w{2}|c\w|k<\w+>|.)|./gsu;

/** Whether no match of a pattern can have a character. Only a pattern for the whole text rules any out. */
function isRuledOutBy(pattern: string): (character: string) => boolean {
  const all = pattern.match(tokens) ?? [];
  let depth = 0;
  const hasOuterChoice = all.some((token) => {
    depth += token.startsWith('(') ? 1 : token === ')' ? -1 : 0;
    return depth === 0 && token === '|';
  });
  if (all[0] !== '^' || all.at(-1) !== '$' || hasOuterChoice) return () => false;
  // What is left matches one character each.
  const atoms = all.filter((token) => !/^(?:[{()|?*+^$]|\\[bBk1-9])/.test(token));
  const allowed = new RegExp(`^(?:${atoms.join('|')})$`, 'u');
  return (character) => !allowed.test(character);
}

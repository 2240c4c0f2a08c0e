import { formatPath } from '../../base/config/describe-mistake.js';
import { isMapping } from '../../base/config/is-mapping.js';
import { meantOrKnown } from '../../base/config/nearest.js';
import type { Mistake } from '../../base/config/schema-mistakes.js';
import type { DocumentPath } from '../../base/config/yaml-document.js';
import type { Blueprint } from '../blueprint/blueprint.js';

/** Finds uses of `formerName`, `certificateFor`, `fallback`, `keyOf` and `insteadOf` that can't work. Paths are within `blueprint.yaml`. */
export function keywordMistakes({ parameters }: Pick<Blueprint, 'parameters'>): Mistake[] {
  const names = Object.keys(parameters);
  const taken = new Set(names);
  return Object.entries(parameters).flatMap(([name, schema]) => {
    const path = ['parameters', name];
    const { formerName, ...rest } = schema;
    const found = mistakesIn(rest, path, names, names);
    const alternatives = [...path, 'insteadOf'];
    if (schema.insteadOf && name !== 'upload')
      found.push(mistake(alternatives, 'only the parameter "upload" can have it'));
    for (const other of (schema.insteadOf ?? []).filter((one) => !names.includes(one)))
      found.push(mistake(alternatives, `unknown parameter "${other}"${meantOrKnown(other, names)}`));
    if (formerName === undefined) return found;
    if (taken.has(formerName))
      found.push(mistake([...path, 'formerName'], `"${formerName}" is already the name of a parameter`));
    taken.add(formerName);
    return found;
  });
}

function mistakesIn(
  schema: unknown,
  path: DocumentPath,
  siblings: readonly string[],
  parameters: readonly string[],
): Mistake[] {
  if (!isMapping(schema)) return [];
  const found: Mistake[] = [];
  const { formerName, certificateFor, type, properties } = schema;
  if (formerName !== undefined)
    found.push(
      mistake([...path, 'formerName'], 'only a parameter can have a former name, not a part of one'),
    );
  if (typeof certificateFor === 'string') {
    const place = [...path, 'certificateFor'];
    if (type !== 'string') found.push(mistake(place, 'a place for a certificate needs "type: string"'));
    else if (!siblings.includes(certificateFor))
      found.push(
        mistake(place, `unknown sibling "${certificateFor}"${meantOrKnown(certificateFor, siblings)}`),
      );
  }
  for (const keyword of ['fallback', 'keyOf']) {
    const name = schema[keyword];
    if (typeof name === 'string' && !parameters.includes(name))
      found.push(mistake([...path, keyword], `unknown parameter "${name}"${meantOrKnown(name, parameters)}`));
  }
  const members = isMapping(properties) ? properties : {};
  return [
    ...found,
    ...['items', 'additionalProperties'].flatMap((key) =>
      mistakesIn(schema[key], [...path, key], [], parameters),
    ),
    ...Object.entries(members).flatMap(([key, member]) =>
      mistakesIn(member, [...path, 'properties', key], Object.keys(members), parameters),
    ),
  ];
}

function mistake(path: DocumentPath, message: string): Mistake {
  return { path, part: 'value', message: `${formatPath(path)}: ${message}` };
}

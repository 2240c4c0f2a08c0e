import { isDeepStrictEqual } from 'node:util';
import {
  completeSpec,
  listed,
  parseSpecYaml,
  ShoalError,
  type Spec,
  setInSpecYaml,
  specValidator,
  type ValueEdit,
  validate,
} from '@shoal/common';
import { withExtenders } from './subset.js';

/** The keys whose values differ. */
export function changedKeys(before: object, after: object): string[] {
  const [old, now] = [new Map(Object.entries(before)), new Map(Object.entries(after))];
  return [...new Set([...now.keys(), ...old.keys()])].filter(
    (key) => !isDeepStrictEqual(old.get(key), now.get(key)),
  );
}

/** The edit that gives a key below `path` the value that it has in `source`, or removes it. */
export function copyEdit(path: readonly string[], key: string, source: object): ValueEdit {
  const value = Object.hasOwn(source, key) ? Reflect.get(source, key) : undefined;
  return { op: value === undefined ? 'remove' : 'set', path: [...path, key], value };
}

async function parse(text: string, file: string) {
  const document = await parseSpecYaml(text, file);
  const written: Spec = validate(document, specValidator);
  const { services, ...sections } = written;
  return { services, sections, spec: completeSpec(written, document) };
}

/**
 * A three-way merge by services and top-level sections. Returns `current` with the changes from `original` to `edited`,
 * and the services that they are about.
 * @throws ShoalError `spec-outdated` if both have changed the same; `invalid_input`
 */
export async function mergeEdit(
  texts: Readonly<Record<'original' | 'edited' | 'current', string>>,
  file: string,
): Promise<{ text: string; services: string[] }> {
  if (texts.edited === texts.original) return { text: texts.current, services: [] };
  const [original, edited] = [await parse(texts.original, file), await parse(texts.edited, file)];
  const changed = changedKeys(original.services, edited.services);
  if (texts.current === texts.original)
    return { text: texts.edited, services: withExtenders(changed, edited.spec) };
  const current = await parse(texts.current, file);
  const services = withExtenders(changed, edited.spec, current.spec);
  const sections = changedKeys(original.sections, edited.sections);
  const conflicts = [
    ...changedKeys(original.spec.services, current.spec.services).filter((name) => services.includes(name)),
    ...changedKeys(original.sections, current.sections).filter((key) => sections.includes(key)),
  ];
  const edits = [
    ...changed.map((name) => copyEdit(['services'], name, edited.services)),
    ...sections.map((key) => copyEdit([], key, edited.sections)),
  ];
  const merged = conflicts.length === 0 ? await setInSpecYaml(texts.current, edits) : undefined;
  if (merged !== undefined) return { text: merged.text, services };
  throw new ShoalError(
    'spec-outdated',
    `A newer revision has changed ${listed(conflicts, 5) || 'the spec'} since your edit began`,
    { hint: 'Check what changed (shoal revision ls), and make your change again.' },
  );
}

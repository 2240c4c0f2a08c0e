/**
 * Stored settings have the keys of `controller.yaml`, but hold the content where that file names a file: `token` for
 * `tokenFile`. They must never name one, or an administrator could have any file of the host sent to a server.
 */

import { isMapping, type JsonSchema, type SettingValues } from '@shoal/common';
import { settingError } from '../../base/config/setting-error.js';

/** A key that names a file, or has its content. */
interface Field {
  readonly key: string;
  readonly value: unknown;
  /** For errors: `alerts.receivers[0].token`. */
  readonly path: string;
  /** `either`: `controller.yaml` accepts this content too, as for `webhook`. */
  readonly kind: 'file' | 'content' | 'either';
}

type Replace = (field: Field) => readonly [key: string, value: unknown];

/** The texts of contents by their ids. */
export type Contents = Readonly<Record<string, string>>;

/** A section's values with its name and schema. */
export interface DescribedSection {
  readonly name: string;
  readonly schema: JsonSchema;
  readonly values: SettingValues;
}

const longest = 100_000;

function replaceIn(value: unknown, schema: JsonSchema | undefined, at: string, replace: Replace): unknown {
  if (Array.isArray(value))
    return value.map((item, index) =>
      replaceIn(item, schema?.['items'] as JsonSchema, `${at}[${index}]`, replace),
    );
  const properties = schema?.['properties'] as Record<string, JsonSchema> | undefined;
  if (!isMapping(value) || properties === undefined) return value;
  const entries = Object.entries(value).map(([key, item]) => {
    const field = { key, value: item, path: `${at}.${key}` };
    if (key.endsWith('File')) return replace({ ...field, kind: 'file' });
    if (`${key}File` in properties)
      return replace({ ...field, kind: key in properties ? 'either' : 'content' });
    return [key, replaceIn(item, properties[key], field.path, replace)];
  });
  return Object.fromEntries(entries);
}

function replaceFields({ name, schema, values }: DescribedSection, replace: Replace): SettingValues {
  return replaceIn(values, schema, name, replace) as SettingValues;
}

/** What stands for a content. The host tells webhooks apart, and is part of a receiver's name anyway. */
function reference(sealed: string, text: string, { kind }: Field): object {
  return { sealed, ...(kind === 'either' && { host: URL.parse(text)?.host ?? '' }) };
}

function referenced({ value, path }: Field, contents: Contents): readonly [id: string, text: string] {
  const found = isMapping(value) && Object.entries(contents).find(([id]) => id === value['sealed']);
  if (found) return found;
  throw settingError('config-invalid', path, 'expected text, or { sealed: ID } of a value that is stored');
}

function checkedText({ key, path }: Field, given: string): string {
  const text = given.trim();
  const isPem = key === 'ca';
  if (text !== '' && text.length <= longest && (isPem || !/\s/.test(text))) return text;
  throw settingError(
    'config-invalid',
    path,
    `expected ${isPem ? 'certificates' : 'one line without spaces'}`,
  );
}

/**
 * Replaces the contents by references. `known`: the contents that references may name.
 * @throws ShoalError `setting-names-path`, `config-invalid`
 */
export function takeContents(
  section: DescribedSection,
  known: Contents,
  newId: () => string,
): { readonly values: SettingValues; readonly contents: Contents } {
  const contents: Record<string, string> = {};
  const values = replaceFields(section, (field) => {
    const { key, value, path, kind } = field;
    if (kind === 'file') {
      throw settingError('setting-names-path', path, 'only controller.yaml can name a file', {
        hint: `Give its content as ${key.replace(/File$/, '')}.`,
      });
    }
    const [id, text] =
      typeof value === 'string' ? [newId(), checkedText(field, value)] : referenced(field, known);
    contents[id] = text;
    return [key, reference(id, text, field)];
  });
  return { values, contents };
}

/** The values with the keys of `controller.yaml`. `asFile` gives what stands for the file of a content. */
export function putContents(
  section: DescribedSection,
  contents: Contents,
  asFile: (text: string) => unknown,
): SettingValues {
  return replaceFields(section, (field) => {
    const [, text] = referenced(field, contents);
    return field.kind === 'either' ? [field.key, text] : [`${field.key}File`, asFile(text)];
  });
}

/** Values from `controller.yaml` without their secrets. */
export function hideContents(section: DescribedSection): SettingValues {
  return replaceFields(section, (field) => [
    field.key,
    field.kind === 'file' ? field.value : reference('', String(field.value), field),
  ]);
}

import type { SettingValues } from '@shoal/common';

/** What was typed, by the fields' paths. Null: a secret is to be removed. */
export type Edits = Readonly<Record<string, string | null>>;

/** A setting in a form. */
export interface SettingField {
  /** Dotted, such as `s3.url`. */
  readonly path: string;
  readonly label: string;
  readonly hint?: string;
  /** Default: one line of text. `list`: one item a line. `secret` and `pem` are sealed, and can only be replaced. */
  readonly kind?: 'number' | 'list' | 'secret' | 'pem';
  readonly options?: readonly (readonly [value: string, text: string])[];
  /** It holds a host name, a URL or an e-mail address. */
  readonly hasHost?: boolean;
  readonly required?: boolean;
  /** Otherwise it is hidden, and its value is removed. */
  readonly when?: (values: SettingValues) => boolean;
}

export const isSealed = ({ kind }: SettingField): boolean => kind === 'secret' || kind === 'pem';

export function valueAt(values: SettingValues, path: string): unknown {
  return path.split('.').reduce<unknown>((value, key) => (value as SettingValues | undefined)?.[key], values);
}

/** A value as it is typed. */
export function fieldText(value: unknown): string {
  return Array.isArray(value) ? value.join('\n') : String(value ?? '');
}

/** Undefined removes the key, and a mapping that becomes empty. */
function withValue(
  values: SettingValues,
  [key = '', ...rest]: readonly string[],
  value: unknown,
): SettingValues {
  const { [key]: present = {}, ...others } = values;
  const inner = rest.length === 0 ? undefined : withValue(present as SettingValues, rest, value);
  const next = inner === undefined ? value : Object.keys(inner).length === 0 ? undefined : inner;
  return next === undefined ? others : { ...values, [key]: next };
}

function parse({ kind }: SettingField, text: string): unknown {
  if (text === '') return undefined;
  if (kind === 'list') return text.split(/\s*\n\s*/);
  const number = text.endsWith('%') ? Number.parseFloat(text) / 100 : Number(text);
  // The controller explains what is wrong with other text.
  return kind === 'number' && Number.isFinite(number) ? number : text;
}

/** The values after the edits. Keys without a field stay as they are, and so does a secret whose field is empty. */
export function applyEdits(
  values: SettingValues,
  fields: readonly SettingField[],
  edits: Edits,
): SettingValues {
  return fields.reduce((result, field) => {
    const edit = edits[field.path];
    const path = field.path.split('.');
    if (edit === null || field.when?.(result) === false) return withValue(result, path, undefined);
    if (edit === undefined || (edit === '' && isSealed(field))) return result;
    return withValue(result, path, parse(field, field.path === 'password' ? edit : edit.trim()));
  }, values);
}

import {
  compileSchema,
  documentOfValue,
  type JsonSchema,
  type Problem,
  type SettingsName,
  type SettingValues,
  ShoalError,
  validationProblems,
} from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import type { Section } from '../../base/config/base-config.js';
import { HeldSecret } from '../../base/config/secret-file.js';
import { type Contents, type DescribedSection, putContents } from './contents.js';

/** How a feature's section of `controller.yaml` is set at run time. */
export interface StorableSection<Config> {
  readonly section: Pick<Section<never, Config>, 'read' | 'defaults'> & {
    readonly storedAs: SettingsName;
    readonly schema: Readonly<Record<string, unknown>>;
  };
  /** If `controller.yaml` has one of these keys, all of them are fixed. */
  readonly together?: 'all' | readonly string[];
  /** Converts stored values that depend on the host, and throws for those that only root may set. */
  readonly resolve?: (values: SettingValues) => SettingValues;
  /** Throws to refuse a change. */
  readonly check?: (config: Config, actor: Actor) => Promise<void>;
  /** Puts a change in force. */
  readonly apply: (config: Config) => Promise<void>;
}

type Rules<Config> = Omit<StorableSection<Config>, 'check' | 'apply'>;

/** Adds the section's name and schema to its values. */
export function described(
  { section: { storedAs, schema } }: Rules<unknown>,
  values: SettingValues,
): DescribedSection {
  return { name: storedAs, schema: schema[storedAs] as JsonSchema, values };
}

/** Empty for a section that is off by default. */
export function defaultValues({ section: { storedAs, defaults = {} } }: Rules<unknown>): SettingValues {
  return (defaults as Record<string, SettingValues>)[storedAs] ?? {};
}

/** The keys that can't be stored, because `controller.yaml` has the values `fixed`. */
export function fixedKeys(rules: Rules<unknown>, fixed: SettingValues): string[] {
  const { together = [] } = rules;
  const group =
    together === 'all' ? Object.keys(described(rules, {}).schema['properties'] as object) : together;
  const keys = [...Object.keys(fixed), ...(group.some((key) => key in fixed) ? group : [])];
  return [...new Set(keys.map((key) => key.replace(/File$/, '')))];
}

/**
 * Joins defaults, stored and fixed values, with the schema and the checks of `controller.yaml`.
 * @throws ShoalError `invalid_input`
 */
export function readSection<Config>(
  rules: Rules<Config>,
  stored: { readonly values: SettingValues; readonly contents: Contents },
  fixed: SettingValues,
): Config {
  const { section, resolve = (values) => values } = rules;
  const own = described(rules, resolve(stored.values));
  const file = (asFile: (text: string) => unknown) => {
    const values = { ...defaultValues(rules), ...putContents(own, stored.contents, asFile), ...fixed };
    return Object.keys(values).length === 0 ? {} : { [own.name]: values };
  };
  const validator = compileSchema({ type: 'object', properties: section.schema });
  const problems = validationProblems(
    documentOfValue(
      file(() => '/stored'),
      own.name,
    ),
    validator,
  );
  if (problems.length > 0) throw refusal(problems.slice(0, 20));
  try {
    return section.read(file((text) => new HeldSecret(text)) as never);
  } catch (thrown) {
    if (!ShoalError.is(thrown)) throw thrown;
    throw refusal(thrown.problems.length > 0 ? thrown.problems : [{ message: thrown.message }]);
  }
}

/** Stored settings have no positions, and other keys for files. */
function refusal(found: readonly Problem[]): ShoalError {
  const problems = found.map(({ message, path, code, key }) => ({
    message: withStoredKeys(message),
    ...(path !== undefined && { path: withStoredKeys(path) }),
    ...(code !== undefined && { code }),
    ...(key !== undefined && { key: withStoredKeys(key) }),
  }));
  return new ShoalError('config-invalid', problems.map(({ message }) => message).join('; '), { problems });
}

function withStoredKeys(message: string): string {
  return message.replace('webhookFile, ', '').replace(/(?<=[a-z])File\b/g, '');
}

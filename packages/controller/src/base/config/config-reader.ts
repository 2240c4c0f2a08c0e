import { isDeepStrictEqual } from 'node:util';
import { compileSchema, type JsonSchema, readConfig, sha256, sortKeys } from '@shoal/common';
import { type BaseConfig, type BaseFile, baseSection, type Section } from './base-config.js';

const defaultFile = '/etc/shoal/controller.yaml';

/** Where the configuration comes from. */
export interface ConfigSources<Settings extends object = object> {
  /** Default: `/etc/shoal/controller.yaml` when it exists. */
  readonly configFile?: string;
  /** Settings from a caller in the same process; they override environment and file. */
  readonly config?: Settings;
  /** Values by dotted path; they override everything else. */
  readonly flags?: Readonly<Record<string, unknown>>;
  readonly env?: NodeJS.ProcessEnv;
}

/** The file to read. The default one isn't read if a caller in the same process provides settings. */
export function configFileOf({ configFile, config }: ConfigSources): string | undefined {
  return configFile ?? (config === undefined ? defaultFile : undefined);
}

/** Reads the whole configuration, for code that knows only a part of it. */
export interface ConfigReader<Config = BaseConfig> {
  /**
   * In order of priority: flags, settings, `SHOAL_CONTROLLER_*`, file, defaults.
   * @throws ShoalError `invalid_input` with all problems at file:line:column
   */
  readonly read: (sources: ConfigSources) => Promise<Config>;
  /** The settings that differ from the defaults, as they were written, by dotted path. */
  readonly written: (sources: ConfigSources) => Promise<Record<string, unknown>>;
}

/** `controller.yaml` as a whole. */
export interface ConfigFormat<Config> extends ConfigReader<Config> {
  readonly schema: JsonSchema;
  readonly defaults: object;
  /** Digests of the settings that must be equal on all controllers, by their keys in the file. */
  readonly digests: (config: Config) => Record<string, string>;
}

/** Joins the features' sections with the base. */
export function joinSections<File, Config>(
  sections: readonly Section<File, Config>[],
): ConfigFormat<BaseConfig & Config> {
  const all = [baseSection, ...sections];
  const properties = Object.assign({}, ...all.map(({ schema }) => schema));
  const schema = { type: 'object', additionalProperties: false, properties };
  const defaults = Object.assign({}, ...all.map(({ defaults }) => defaults));
  const validator = compileSchema<BaseFile & File>(schema);
  const stored: readonly string[] = sections.flatMap(({ storedAs }) => storedAs ?? []);
  const readLayers = (sources: ConfigSources, under: object = defaults) => {
    const file = configFileOf(sources);
    return readConfig<BaseFile & File>({
      validator,
      ...(file === undefined ? {} : { file }),
      fileRequired: sources.configFile !== undefined,
      env: { prefix: 'SHOAL_CONTROLLER_', values: sources.env ?? {} },
      flags: { ...flatten(sources.config ?? {}), ...sources.flags },
      defaults: under,
    });
  };
  /** Read without their defaults, because a value that equals its default is fixed too. */
  const readFixed = async (sources: ConfigSources) => {
    const others = Object.fromEntries(Object.entries(defaults).filter(([key]) => !stored.includes(key)));
    const fixed = Object.entries(await readLayers(sources, others)).filter(([key]) => stored.includes(key));
    return fixed.length === 0 ? {} : { fixed: Object.fromEntries(fixed) };
  };
  return {
    schema,
    defaults,
    async read(sources) {
      const file = await readLayers(sources);
      return Object.assign(await readFixed(sources), ...all.map(({ read }) => read(file)));
    },
    async written(sources) {
      const usual = flatten(defaults);
      const found = Object.entries(flatten(await readLayers(sources)));
      return Object.fromEntries(found.filter(([path, value]) => !isDeepStrictEqual(value, usual[path])));
    },
    digests(config) {
      const settings = all
        .flatMap(({ shared }) => Object.entries(shared(config)))
        .sort(([a], [b]) => (a < b ? -1 : 1));
      return Object.fromEntries(settings.map(([key, value]) => [key, digest(value)]));
    },
  };
}

/** Converts nested settings to dotted paths; lists and mappings with free keys stay as they are. */
function flatten(settings: object, prefix = ''): Record<string, unknown> {
  const flat: Record<string, unknown> = {};
  for (const [key, value] of Object.entries(settings) as [string, unknown][]) {
    const path = `${prefix}${key}`;
    if (
      typeof value === 'object' &&
      value !== null &&
      !Array.isArray(value) &&
      path !== 'sso.loginParameters'
    ) {
      Object.assign(flat, flatten(value, `${path}.`));
    } else flat[path] = value;
  }
  return flat;
}

function digest(value: unknown): string {
  return sha256(JSON.stringify([value], comparable)).slice(0, 16);
}

/** Paths and the order of keys may differ between hosts. */
function comparable(key: string, value: unknown): unknown {
  if (key.endsWith('File')) return value === undefined ? undefined : true;
  return sortKeys(key, value);
}

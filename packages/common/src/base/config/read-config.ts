import { problemsError } from '../errors/problems.js';
import { type Problem, ShoalError } from '../errors/shoal-error.js';
import { readTextFile } from '../text/read-text.js';
import { coerceQuoted } from './coerce-quoted.js';
import { environmentLayer, flagLayer } from './config-layers.js';
import { isMapping } from './is-mapping.js';
import { findMistakes } from './schema-mistakes.js';
import { pointer } from './validate.js';
import type { Validator } from './validator.js';
import { type DocumentPath, documentOfValue, parseYaml, type YamlDocument } from './yaml-document.js';

/** The sources of a process's configuration. */
export interface ConfigSources<T> {
  readonly validator: Validator<T>;
  /** The configuration file (YAML); default: none. */
  readonly file?: string;
  /** Whether a missing file is an error (default: false). */
  readonly fileRequired?: boolean;
  /**
   * Environment variables: the prefix and the key's path in capitals, such as `SHOAL_AGENT_STORE_DATA_DIR`
   * for `store.dataDir`. Unknown variables with the prefix are errors. Values other than strings are written
   * as YAML; lists of strings can also be separated by commas.
   */
  readonly env?: { readonly prefix: string; readonly values: NodeJS.ProcessEnv };
  /** Values by the dotted path of their key (`cluster.token`); undefined values are ignored. */
  readonly flags?: Readonly<Record<string, unknown>>;
  readonly defaults?: object;
}

/**
 * Reads the configuration of a process. Flags override the environment, then the file, then the defaults, key
 * by key; lists are replaced as a whole. Throws `invalid_input` with every problem and its position, variable
 * or flag; `not_found` if a required file is missing.
 */
export async function readConfig<T>(sources: ConfigSources<T>): Promise<T> {
  const { validator, defaults = {} } = sources;
  const document = await readDocument(sources);
  // Configuration values are never prose, so typographic quotes are always a mistake.
  const problems: Problem[] = [...document.oddTexts()];
  const layers = [
    environmentLayer(validator.schema, sources.env, problems),
    flagLayer(validator.schema, sources.flags, problems),
  ];
  let value: unknown = merge(defaults, coerceQuoted(validator.schema, document.value ?? {}));
  for (const layer of layers) for (const entry of layer) value = withValue(value, entry.path, entry.value);
  const entries = layers.flat();
  for (const { path, part, message } of findMistakes(validator, value)) {
    const origin = entries.findLast((entry) => entry.path.every((segment, i) => path[i] === segment));
    if (origin !== undefined) problems.push({ message: `${origin.source} ${message}`, path: pointer(path) });
    else problems.push({ message, path: pointer(path), position: document.positionOf(path, part) });
  }
  if (problems.length > 0) throw problemsError(problems, 'config-invalid');
  return value as T;
}

async function readDocument({ file, fileRequired }: ConfigSources<unknown>): Promise<YamlDocument> {
  if (file === undefined) return documentOfValue({}, 'configuration');
  try {
    return parseYaml(await readTextFile(file), file);
  } catch (thrown) {
    if (ShoalError.is(thrown)) throw thrown;
    const code = (thrown as NodeJS.ErrnoException).code;
    if (code === 'ENOENT' && fileRequired !== true) return documentOfValue({}, file);
    if (code === 'ENOENT') {
      throw new ShoalError('file-not-found', `configuration file ${file} doesn't exist`, { cause: thrown });
    }
    throw new ShoalError('file-unreadable', `can't read configuration file ${file}: ${code ?? thrown}`, {
      cause: thrown,
    });
  }
}

/** Merges nested mappings. Values of `over` take precedence. */
function merge(under: unknown, over: unknown): unknown {
  if (!isMapping(under) || !isMapping(over)) return over === undefined ? under : over;
  const merged: Record<string, unknown> = { ...under };
  for (const [key, value] of Object.entries(over)) merged[key] = merge(under[key], value);
  return merged;
}

function withValue(root: unknown, path: DocumentPath, value: unknown): unknown {
  const [first, ...rest] = path;
  if (first === undefined) return value;
  const mapping = isMapping(root) ? root : {};
  return { ...mapping, [first]: withValue(mapping[first], rest, value) };
}

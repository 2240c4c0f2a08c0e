import type { ScalarTag } from 'yaml';
import { maxYamlDepth } from '../../base/config/compose-yaml.js';
import { isMapping } from '../../base/config/is-mapping.js';
import { withoutJsonComments } from '../../base/config/json-comments.js';
import {
  checkJson,
  type DocumentPath,
  maxYamlBytes,
  parseYamlAsync,
  type YamlDocument,
} from '../../base/config/yaml-document.js';
import { problemsError } from '../../base/errors/problems.js';
import type { ErrorReason } from '../../base/errors/reasons.js';
import { ShoalError } from '../../base/errors/shoal-error.js';
import { problemAt, type SourcedValue } from './sourced-value.js';
import type { FolderReader } from './spec-files.js';

/** `!file PATH` stands for a file's text, and `!include PATH` for its YAML or JSON. */
class FileReference {
  readonly tag: string;
  readonly path: string;

  constructor(tag: string, path: string) {
    this.tag = tag;
    this.path = path;
  }
}

/** Unknown tags are errors in a single file, so these can't change the meaning of one. */
const tags: readonly ScalarTag[] = ['!file', '!include'].map((tag) => ({
  tag,
  resolve: (path) => new FileReference(tag, path),
}));

type Source = Pick<SourcedValue, 'document' | 'path'>;

/** Loads the YAML files of one spec, and replaces their aliases and references to files. */
export class PartLoader {
  readonly #reader: FolderReader;
  /** Roughly the length of all values as YAML. Aliases and references can make it far longer than the files. */
  #length = 0;

  constructor(reader: FolderReader) {
    this.#reader = reader;
  }

  /**
   * A file as a mapping, without its `x-` keys.
   * @throws ShoalError `invalid_input` with the position
   */
  async load(file: string): Promise<SourcedValue> {
    const document = checkJson(
      await parseYamlAsync(await this.#reader.text(file), this.#reader.shown(file), tags),
    );
    const [source, value] = [{ document, path: [] }, document.value ?? {}];
    if (!isPlainMapping(value))
      throw errorAt(source, 'expected a mapping with keys of a spec, such as "services"');
    const members = Object.entries(value).filter(([key]) => !key.startsWith('x-'));
    return this.#expand(Object.fromEntries(members), document, [], 0);
  }

  async #expand(
    value: unknown,
    document: YamlDocument,
    path: DocumentPath,
    depth: number,
  ): Promise<SourcedValue> {
    const source = { document, path };
    if (value instanceof FileReference) return this.#follow(value, source, depth);
    this.#measure(typeof value === 'string' ? value : '', source, depth);
    const member = (key: string | number, one: unknown) =>
      this.#expand(one, document, [...path, key], depth + 1);
    if (Array.isArray(value)) {
      const content: SourcedValue[] = [];
      for (const [index, item] of value.entries()) content.push(await member(index, item));
      return { ...source, content };
    }
    if (isPlainMapping(value)) {
      const content = new Map<string, SourcedValue>();
      for (const [key, one] of Object.entries(value)) content.set(key, await member(key, one));
      return { ...source, content };
    }
    if (typeof value === 'object' && value !== null)
      throw errorAt(source, 'expected a text, a number, true, false, a list or a mapping; remove the tag');
    return { ...source, content: value as SourcedValue['content'] };
  }

  async #follow({ tag, path }: FileReference, source: Source, depth: number): Promise<SourcedValue> {
    if (path === '') throw errorAt(source, `${tag} needs a path, such as ${tag} files/NAME`);
    const text = await this.#reader.text(path).catch((thrown: unknown) => {
      if (!ShoalError.is(thrown)) throw thrown;
      const hint =
        thrown.reason === 'spec-folder-invalid'
          ? "Paths start at the top of the spec's folder."
          : thrown.hint;
      const options = { reason: thrown.reason, ...(hint && { hint }) };
      throw problemsError([problemAt(source, `${tag}: ${thrown.message}`)], thrown.code, options);
    });
    this.#measure(text, source, tag === '!file' ? depth : 0);
    if (tag === '!file') return { ...source, content: text };
    const included = checkJson(await parseYamlAsync(includedText(path, text), this.#reader.shown(path)));
    if (included.value === null) throw errorAt(source, `${tag}: ${included.file} is empty`);
    return this.#expand(included.value, included, [], depth);
  }

  #measure(text: string, source: Source, depth: number): void {
    if (depth >= maxYamlDepth) throw errorAt(source, `nested too deeply: at most ${maxYamlDepth} levels`);
    const key = String(source.path.at(-1) ?? '');
    this.#length += key.length + text.length + text.split('\n').length * 2 * depth;
    if (this.#length > maxYamlBytes)
      throw errorAt(
        source,
        'the spec gets too large here, with its aliases and files filled in',
        'spec-too-large',
      );
  }
}

/** What `!include` parses. JSON goes through the YAML parser too, which knows positions and finds duplicate keys. */
export function includedText(path: string, text: string): string {
  return /\.ya?ml$/i.test(path) ? text : withoutJsonComments(text);
}

/** Tags such as `!!set` and `!!binary` give other objects. */
function isPlainMapping(value: unknown): value is Record<string, unknown> {
  return isMapping(value) && Object.getPrototypeOf(value) === Object.prototype;
}

function errorAt(source: Source, message: string, reason: ErrorReason = 'spec-folder-invalid'): ShoalError {
  return problemsError([problemAt(source, message)], reason);
}

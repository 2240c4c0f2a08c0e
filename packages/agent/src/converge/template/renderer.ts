import { evaluateCondition, renderTemplate, ShoalError } from '@shoal/common';
import type { DigestOf } from '../files/file-digest.js';
import type { StagedPaths } from '../model/rendered.js';
import { digestOf, type TemplateContext } from './context.js';

interface KnownFile {
  readonly path: string;
  readonly digest: string;
}

/** Limit for all texts of a service together, in characters. */
const mostCharacters = 16 * 1024 * 1024;
/** Limit of processor time for rendering a service, in milliseconds. */
const mostMs = 10_000;

/**
 * Renders the templates of one service, with limits for all of them together. Variables and the path and
 * digest of each file become available to later templates.
 */
export class Renderer {
  readonly #context: TemplateContext;
  readonly #variables: Record<string, string> = {};
  readonly #files: Record<string, KnownFile> = {};
  /** SHA-256 by path, of files from download steps. */
  readonly #checksums = new Map<string, string>();

  #characters = 0;
  #usedMs = 0;

  constructor(context: TemplateContext) {
    this.#context = context;
  }

  /** A renderer that has these values in its context, the same files, and no variables yet. */
  with(values: Readonly<Record<string, unknown>>): Renderer {
    const other = new Renderer({ ...this.#context, ...values });
    Object.assign(other.#files, this.#files);
    return other;
  }

  /** Makes digests of the service's rendered texts. */
  get digestOf(): DigestOf {
    return this.#context[digestOf];
  }

  /** Adds a variable. Throws if its name is reserved. */
  define(name: string, value: string): void {
    if (name in this.#context || name === 'files' || name === 'staged' || name === 'digest') {
      throw new ShoalError(
        'rendered-variable-reserved',
        `the name of variable "${name}" is reserved. Rename the variable`,
      );
    }
    this.#variables[name] = value;
  }

  /** Makes a file available to later templates as `files.<step id>`. */
  defineFile(id: string, file: KnownFile): void {
    this.#files[id] = file;
  }

  /** Like `defineFile`, for a file with a known checksum. */
  defineDownload(id: string, path: string, sha256: string): void {
    this.defineFile(id, { path, digest: sha256.slice(0, 16) });
    this.#checksums.set(path, sha256);
  }

  /** SHA-256 of a file that an earlier step downloads; null if there is none. */
  checksumOf(path: string): string | null {
    return this.#checksums.get(path) ?? null;
  }

  /** `name` appears in errors; `extra` is added to the context. */
  async text(template: string, name: string, extra: Readonly<Record<string, unknown>> = {}): Promise<string> {
    const before = process.cpuUsage();
    const text = await renderTemplate(template, name, { ...this.#all({}), ...extra });
    const { user, system } = process.cpuUsage(before);
    this.#usedMs += (user + system) / 1000;
    this.#characters += text.length;
    if (this.#characters > mostCharacters) {
      throw new ShoalError(
        'rendered-too-large',
        `the rendered templates of the service exceed ${mostCharacters} characters`,
      );
    }
    if (this.#usedMs > mostMs) {
      throw new ShoalError(
        'rendered-too-slowly',
        `rendering the templates of the service took longer than ${mostMs / 1000} s`,
      );
    }
    return text;
  }

  /** One at a time, because their total is limited. */
  async words(templates: readonly string[], name: string): Promise<readonly string[]> {
    const rendered: string[] = [];
    for (const [index, template] of templates.entries()) {
      rendered.push(await this.text(template, `${name}[${index}]`));
    }
    return rendered;
  }

  async record(
    templates: Readonly<Record<string, string>>,
    name: string,
  ): Promise<Readonly<Record<string, string>>> {
    const rendered: Record<string, string> = {};
    for (const [key, template] of Object.entries(templates)) {
      rendered[key] = await this.text(template, `${name}.${key}`);
    }
    return rendered;
  }

  /** Renders a validation command, with staged copies instead of the files. */
  validation(templates: readonly string[], id: string, staged: StagedPaths): Promise<readonly string[]> {
    const context = { ...this.#all(staged), staged: staged[id] ?? this.#files[id]?.path };
    return Promise.all(
      templates.map((template, index) => renderTemplate(template, `${id}.validate[${index}]`, context)),
    );
  }

  /** Evaluates the condition of a step or source; without one it is true. */
  async holds(condition: string | undefined): Promise<boolean> {
    return condition === undefined || (await evaluateCondition(condition, this.#all({})));
  }

  #all(staged: StagedPaths): Record<string, unknown> {
    const files = Object.entries(this.#files).map(([id, file]) => [
      id,
      { ...file, staged: staged[id] ?? file.path },
    ]);
    return { ...this.#variables, ...this.#context, files: Object.fromEntries(files) };
  }
}

import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { type Logger, listIfExists } from '@shoal/common';

/** The agent repairs what it can by itself, so the report ends by itself too. */
const reportMs = 86_400_000;

const outcomes: Readonly<Record<string, string>> = {
  damaged: 'was damaged or outdated, and was restored from its copy',
  lost: 'was damaged or outdated, had no usable copy, and was set aside',
};

/** The agent's own files that were set aside lately, also by an earlier run. */
export class DamageReport {
  readonly #logger: Logger;
  readonly #found: { readonly text: string; readonly until: number }[] = [];

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** Adds and logs the files in these directories. */
  async scan(directories: readonly string[]): Promise<void> {
    for (const directory of directories) {
      for (const name of await listIfExists(directory)) {
        const [, file, outcome = ''] = /^(.+)\.(damaged|lost)$/.exec(name) ?? [];
        if (file === undefined) continue;
        const until = (await stat(join(directory, name))).mtimeMs + reportMs;
        const text = `${join(directory, file)} ${outcomes[outcome]}`;
        this.#found[outcome === 'lost' ? 'unshift' : 'push']({ text, until });
        if (until > Date.now()) this.#logger.error(text);
      }
    }
  }

  /** A sentence for each file, the lost ones first. */
  get sentences(): string[] {
    return this.#found.filter(({ until }) => until > Date.now()).map(({ text }) => text);
  }
}

import type { Integer } from '../../base/numbers.js';

/** What an operator can have a service's process do. */
export type ServiceCommand = 'restart' | 'reload' | 'stop' | 'start';

/** An action that has run. */
export interface ActionRunView {
  readonly node: string;
  /** Its last 200 lines. */
  readonly output: string;
  readonly durationMs: Integer;
  /** It wasn't confirmed, so it only showed what it would do. */
  readonly isPreview: boolean;
}

/** A file as it is rendered for a service. */
export interface ServiceFileView {
  readonly path: string;
  /** Octal: `0644`. */
  readonly mode: string;
  /** With `[secret NAME]` in place of secrets. Absent: it may hold a private key, or the files are too large together. */
  readonly content?: string;
}

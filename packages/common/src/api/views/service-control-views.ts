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
  /** It has only started. Pass this to `service.stream`, and to nobody else. */
  readonly stream?: string;
}

/** A file as it is rendered for a service. */
export interface ServiceFileView {
  readonly path: string;
  /** Octal: `0644`. */
  readonly mode: string;
  /** With `[secret NAME]` in place of secrets. Absent: it may hold a private key, or the files are too large together. */
  readonly content?: string;
}

/** Something that a removed service left on a node. */
export interface LeftoverView {
  readonly kind: 'directory' | 'file' | 'link' | 'user' | 'volume';
  /** A path, or the name of the user or of podman's volume. */
  readonly name: string;
  /** On disk. Absent: it is kept, has no size, or took too long to measure. */
  readonly bytes?: Integer;
  /** Why it can't be purged. Absent: it can. */
  readonly kept?: string;
}

/** What a removed service left on one node. */
export interface NodeLeftoversView {
  readonly node: string;
  readonly leftovers: readonly LeftoverView[];
  /** Why that is unknown, for example because the node is offline. */
  readonly problem?: string;
}

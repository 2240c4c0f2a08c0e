import type { Problem } from '../../base/errors/shoal-error.js';
import type { Timestamp } from '../../base/numbers.js';
import type { Blueprint } from '../../model/blueprint/blueprint.js';

/** Where a blueprint came from. */
export type BlueprintSource = 'built-in' | 'directory' | 'uploaded';

/** One version of a blueprint that specs can use. */
export interface BlueprintView {
  readonly name: string;
  readonly version: string;
  readonly description: string;
  /** What it is to other services, such as `load-balancer`. */
  readonly kind?: string;
  readonly source: BlueprintSource;
  /** Folder or archive on the controller's host; empty if it was uploaded. */
  readonly place: string;
  /** SHA-256 of its content, in hex. */
  readonly hash: string;
  /** `blueprint: NAME` without a version currently means this version. */
  readonly newest: boolean;
  /** Services of the newest revision that run exactly this content. */
  readonly usedBy: readonly string[];
  /**
   * Something an operator should know, for example that it hides another blueprint of the same version; may
   * be empty.
   */
  readonly note: string;
  /** When and by whom it was uploaded; null if it is on disk. */
  readonly uploaded: { readonly at: Timestamp; readonly by: string } | null;
}

/** A blueprint with its definition. */
export interface BlueprintDetail extends BlueprintView {
  /** The whole definition, including the text of the templates. @asType object */
  readonly blueprint: Blueprint;
}

/** All blueprints that specs can use, and the errors in others. */
export interface BlueprintList {
  /** Sorted by name, then by version, oldest first. */
  readonly blueprints: readonly BlueprintView[];
  /** Errors in blueprints on the controller's disk. No spec can be applied until they are fixed. */
  readonly problems: readonly Problem[];
}

/** The result of an upload. */
export interface AddedBlueprint {
  readonly blueprint: BlueprintView;
  /** False if the same version with the same content already existed. */
  readonly added: boolean;
}

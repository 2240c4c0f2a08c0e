import { messageOf } from './message-of.js';
import type { NoticeAction } from './notice.js';
import { type ErrorReason, errorReasons } from './reasons.js';
import { type SpecWords, specWords } from './spec-words.js';

/**
 * The kinds of failure. Each maps to a gRPC status, an HTTP status and an exit code (`errors/status.ts`).
 *
 * - `invalid_input`: the caller's text or arguments are wrong; nothing was changed.
 * - `unauthenticated`, `permission_denied`: the caller is unknown, or lacks the right.
 * - `not_found`, `already_exists`: the message names what.
 * - `conflict`: a write was based on an outdated state; read again and retry.
 * - `failed_precondition`: the request is valid, but not possible in the current state.
 * - `resource_exhausted`: a limit (rate, disk, license) is reached.
 * - `unavailable`: the other side can't be reached; a retry may help.
 * - `deadline_exceeded`: it took longer than allowed.
 * - `step_failed`: a step on a node failed; the message names the node and step, and quotes the command's
 *   output.
 * - `internal`: a bug in Shoal.
 */
export type ErrorCode =
  | 'invalid_input'
  | 'unauthenticated'
  | 'permission_denied'
  | 'not_found'
  | 'already_exists'
  | 'conflict'
  | 'failed_precondition'
  | 'resource_exhausted'
  | 'unavailable'
  | 'deadline_exceeded'
  | 'step_failed'
  | 'internal';

/** A place in a user's text; line and column count from 1. */
export interface SourcePosition {
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

/** One problem, with its position and what was expected instead. */
export interface Problem {
  readonly message: string;
  /** JSON pointer into the document, e.g. `/services/web/params/port`. */
  readonly path?: string;
  readonly position?: SourcePosition;
  /** The required parameter that the service at `path` lacks. */
  readonly missing?: string;
  /**
   * `key-missing`: the mapping at `path` lacks `key`. `key-invalid`: the last key of `path` isn't a valid name.
   * `text-empty`: the text at `path` must not be empty. Absent: none of these.
   */
  readonly code?: string;
  readonly key?: string;
}

export interface ShoalErrorOptions {
  /** What to do next: a sentence or a command. A function, if it asks for a change of the spec. */
  readonly hint?: string | ((words: SpecWords) => string);
  /** All problems, if there can be several (validation). */
  readonly problems?: readonly Problem[];
  /** The hint as data: the console links to these actions. */
  readonly actions?: readonly NoticeAction[];
  readonly cause?: unknown;
  /** The reason that another program reported. Default: the cause that the error is created with. */
  readonly reason?: string;
}

/** A ShoalError as it is sent over the network. */
export interface ShoalErrorJson {
  readonly code: ErrorCode;
  readonly reason?: string;
  readonly message: string;
  readonly hint?: string;
  readonly problems?: readonly Problem[];
  readonly actions?: readonly NoticeAction[];
}

const brand: unique symbol = Symbol.for('shoal.error') as never;

/** Shoal's error class: a code and a reason for programs, a message for people, and a hint on what to do. */
export class ShoalError extends Error {
  readonly code: ErrorCode;
  /** The exact cause, by its stable name (docs/reference/errors.md), or the code if the cause has no name. */
  readonly reason: string;
  readonly hint: string | undefined;
  /** Replaces the hint in a cluster that follows Git. It isn't part of the JSON. */
  declare readonly gitHint?: string;
  readonly problems: readonly Problem[];
  readonly actions: readonly NoticeAction[];

  /**
   * `cause`: the name of the cause, which determines the code. Use a bare code only for bugs and for errors
   * from other programs.
   */
  constructor(cause: ErrorReason | ErrorCode, message: string, options: ShoalErrorOptions = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.name = 'ShoalError';
    this.code = codeOf(cause);
    this.reason = options.reason ?? cause;
    const { hint } = options;
    this.hint = typeof hint === 'function' ? hint(specWords.apply) : hint;
    if (typeof hint === 'function') this.gitHint = hint(specWords.git);
    this.problems = options.problems ?? [];
    this.actions = options.actions ?? [];
    Object.defineProperty(this, brand, { value: true });
  }

  /**
   * Whether this is a ShoalError, also if it comes from another copy of this module (each bundle has one).
   */
  static is(thrown: unknown): thrown is ShoalError {
    return typeof thrown === 'object' && thrown !== null && brand in thrown;
  }

  /**
   * Converts any thrown value to a ShoalError. Other errors get the cause `fallback` and keep the original as
   * `cause`. Use it only at boundaries.
   */
  static from(thrown: unknown, fallback: ErrorReason | ErrorCode = 'internal'): ShoalError {
    if (ShoalError.is(thrown)) return thrown;
    return new ShoalError(fallback, messageOf(thrown), { cause: thrown });
  }

  /** Restores an error from JSON. */
  static fromJson(json: ShoalErrorJson): ShoalError {
    return new ShoalError(json.code, json.message, {
      ...(json.reason === undefined ? {} : { reason: json.reason }),
      ...(json.hint === undefined ? {} : { hint: json.hint }),
      ...(json.problems === undefined ? {} : { problems: json.problems }),
      ...(json.actions === undefined ? {} : { actions: json.actions }),
    });
  }

  toJSON(): ShoalErrorJson {
    return {
      code: this.code,
      reason: this.reason,
      message: this.message,
      ...(this.hint === undefined ? {} : { hint: this.hint }),
      ...(this.problems.length === 0 ? {} : { problems: this.problems }),
      ...(this.actions.length === 0 ? {} : { actions: this.actions }),
    };
  }
}

function codeOf(cause: ErrorReason | ErrorCode): ErrorCode {
  const known: Readonly<Partial<Record<string, ErrorCode>>> = errorReasons;
  return known[cause] ?? (cause as ErrorCode);
}

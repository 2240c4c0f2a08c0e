import type {
  OperationDescription,
  OperationInput,
  OperationName,
  OperationOutput,
  Role,
  ScopeRule,
  StreamOperationName,
} from '@shoal/common';
import type { Actor } from '../../records/audit/actor.js';
import type { AuditLog } from '../../records/audit/audit.js';
import type { OperationParts } from './parts.js';

/** What an operation gets besides its input. */
export interface OperationContext {
  readonly parts: OperationParts;
  readonly actor: Actor;
  /** Aborts when the caller disconnects. */
  readonly signal: AbortSignal;
  readonly audit: AuditLog;
  /** The table, as `operations.list` returns it. */
  readonly describe: () => readonly OperationDescription[];
}

/** REST route: GET with the input as query, POST with the input as JSON. `:name` parts are required input. */
export interface HttpRoute {
  readonly method: 'GET' | 'POST';
  readonly path: `/${string}`;
}

/** What the audit log records about an operation that changes something. */
export interface AuditRule<N extends OperationName> {
  /** The recorded part of the input, without secrets and large texts. */
  readonly input: (input: OperationInput<N>) => unknown;
  /**
   * True if the part writes the record itself, in the transaction of the change. Default: the dispatcher
   * does.
   */
  readonly writtenByPart?: (output: OperationOutput<N>) => boolean;
}

interface Row<N extends OperationName> {
  readonly name: N;
  /** One sentence in the imperative, for the OpenAPI document and `operations.list`. */
  readonly summary: string;
  /** The least role that may use it. */
  readonly role: Role;
  /**
   * What it does for callers with a scope. Default: `personal` for `account.*`, otherwise `refused`. Unless it is
   * `open`, the row must use only parts that `scoped-parts.ts` limits.
   */
  readonly scope?: Exclude<ScopeRule, 'personal' | 'refused'>;
  readonly http: HttpRoute;
}

/** An operation with one response. `audit` marks it as one that changes something. */
export interface UnaryDefinition<N extends OperationName> extends Row<N> {
  readonly stream: false;
  readonly audit?: AuditRule<N>;
  readonly run: (input: OperationInput<N>, context: OperationContext) => Promise<OperationOutput<N>>;
}

/**
 * An operation that returns a stream until the caller disconnects or the subject ends. Streams change
 * nothing.
 */
export interface StreamDefinition<N extends OperationName> extends Row<N> {
  readonly stream: true;
  readonly watch: (input: OperationInput<N>, context: OperationContext) => AsyncIterable<OperationOutput<N>>;
}

/** One row of the table, typed by its name. Its schemas are generated from `OperationTypes`. */
export type OperationDefinition<N extends OperationName> = N extends StreamOperationName
  ? StreamDefinition<N>
  : UnaryDefinition<N>;

/** Any row. Its input and output are unknown here. */
export type AnyOperation =
  | (Omit<Row<OperationName>, 'name'> & {
      readonly name: OperationName;
      readonly stream: false;
      readonly audit?: {
        readonly input: (input: never) => unknown;
        readonly writtenByPart?: (output: never) => boolean;
      };
      readonly run: (input: never, context: OperationContext) => Promise<unknown>;
    })
  | (Omit<Row<OperationName>, 'name'> & {
      readonly name: OperationName;
      readonly stream: true;
      readonly watch: (input: never, context: OperationContext) => AsyncIterable<unknown>;
    });

/** The whole table: a row for every name in `OperationTypes`. */
export type OperationTable = { readonly [N in OperationName]: OperationDefinition<N> };

/** The rows of one group of operations. */
export type Rows<Group> = Pick<OperationTable, Extract<keyof Group, OperationName>>;

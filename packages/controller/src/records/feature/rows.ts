import type {
  OperationDescription,
  OperationInput,
  OperationName,
  OperationOutput,
  Role,
  ScopeRule,
  StreamOperationName,
} from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';

/** What an operation gets besides its input. */
export interface OperationContext<Deps> {
  readonly parts: Deps;
  readonly actor: Actor;
  /** Aborts when the caller disconnects. */
  readonly signal: AbortSignal;
  /** The table, as `operations.list` returns it. */
  readonly describe: () => readonly OperationDescription[];
}

/** Prefix of all REST routes. */
export const restPrefix = '/api/v1';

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

interface Listing {
  /** One sentence in the imperative, for the OpenAPI document and `operations.list`. */
  readonly summary: string;
  /** The least role that may use it. */
  readonly role: Role;
  /** Who else may, whatever their role and scope. The row must check the rest itself. Default: nobody. */
  readonly alsoFor?: (actor: Actor) => boolean;
  /**
   * What it does for callers with a scope. Default: `personal` for `account.*`, otherwise `refused`. Unless it is
   * `open`, the row must use only parts that are limited to the scope.
   */
  readonly scope?: Exclude<ScopeRule, 'personal' | 'refused'>;
  readonly http: HttpRoute;
}

/** An operation with one response. `audit` marks it as one that changes something. */
interface UnaryRow<N extends OperationName, Deps> extends Listing {
  readonly audit?: AuditRule<N>;
  readonly run: (input: OperationInput<N>, context: OperationContext<Deps>) => Promise<OperationOutput<N>>;
}

/** An operation that returns a stream until the caller disconnects or the subject ends. Streams change nothing. */
interface StreamRow<N extends OperationName, Deps> extends Listing {
  readonly watch: (
    input: OperationInput<N>,
    context: OperationContext<Deps>,
  ) => AsyncIterable<OperationOutput<N>>;
}

/** A row for each operation of a group, by name. Their schemas are generated from `OperationTypes`. */
export type Rows<Group, Deps> = {
  readonly [N in keyof Group & OperationName]: N extends StreamOperationName
    ? StreamRow<N, Deps>
    : UnaryRow<N, Deps>;
};

/** Any row, with its name. Its input and output are unknown here. */
export type AnyOperation<Deps = never> = Listing & { readonly name: OperationName } & (
    | {
        readonly stream: false;
        readonly audit?: {
          readonly input: (input: never) => unknown;
          readonly writtenByPart?: (output: never) => boolean;
        };
        readonly run: (input: never, context: OperationContext<Deps>) => Promise<unknown>;
      }
    | {
        readonly stream: true;
        readonly watch: (input: never, context: OperationContext<Deps>) => AsyncIterable<unknown>;
      }
  );

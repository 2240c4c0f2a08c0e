import type { Lifecycle, NodeView, Notice } from '@shoal/common';
import type { FastifyInstance } from 'fastify';
import type { Registry } from 'prom-client';
import type { ResolvedScope } from '../../base/callers/resolved-scope.js';
import type { Section } from '../../base/config/base-config.js';
import type { StoreKey } from '../../base/store/keys.js';
import type { AlertCodes, Condition } from './condition.js';
import type { Rows } from './rows.js';

declare module 'fastify' {
  interface FastifyContextConfig {
    /** Accepts requests from other sites. Only for routes that ignore the session cookie. */
    readonly csrfExempt?: boolean;
  }
}

type Notices = readonly Notice[] | Promise<readonly Notice[]>;

/** What a feature offers during one term of a leader. */
export interface OpenedFeature<Modules, Code extends string = string> {
  /** For its operations, and for the features after it. */
  readonly parts: Modules;
  /** Started before the next feature opens, and stopped in reverse order. */
  readonly running?: Lifecycle;
  /** Started once both ports serve, and stopped before they close. */
  readonly serving?: Lifecycle | undefined;
  /** What needs attention, for callers without a scope. All but `info` is also sent as an alert. `nodes`: those that the caller sees. */
  readonly notices?: (nodes: readonly NodeView[]) => Notices;
  /** The same for callers with a scope. Default: none. */
  readonly scopedNotices?: (nodes: readonly NodeView[]) => Notices;
  /** Measured problems that need more than a notice. Alerts are made from them every two seconds. */
  readonly conditions?: () => readonly Condition<Code>[] | Promise<readonly Condition<Code>[]>;
  /** Adds HTTP routes that aren't operations. They need no session, so they must check their callers themselves. */
  readonly routes?: (app: FastifyInstance) => void | Promise<void>;
  readonly metrics?: (registry: Registry) => void;
}

/**
 * Everything about one feature. `features.ts` lists them.
 * - `Deps`: what it takes from the controller and from earlier features
 * - `Modules`: what it builds, and `OperationDeps`: as much of that as its operations get
 * - `Group`: its operations in `@shoal/common`
 * - `File` and `Config`: its settings as written, and as read
 */
export interface Feature<Deps, Modules, OperationDeps, Group, File, Config, Code extends string = string> {
  /** For logs. */
  readonly name: string;
  /** The keys in the store that only this feature uses. */
  readonly storeKeys?: readonly StoreKey[];
  readonly alertCodes?: AlertCodes<Code>;
  readonly settings?: Section<File, Config>;
  readonly operations?: Rows<Group, OperationDeps>;
  /** What its operations get instead for a caller with a scope. Required if a row limits itself to the scope. */
  readonly scoped?: (parts: NoInfer<Deps & Modules>, scope: ResolvedScope) => NoInfer<OperationDeps>;
  readonly open: (
    deps: Deps,
  ) => OpenedFeature<Modules, NoInfer<Code>> | Promise<OpenedFeature<Modules, NoInfer<Code>>>;
}

/** Declares a feature. It only serves to infer the types. */
export function feature<
  Deps,
  Modules extends OperationDeps,
  OperationDeps,
  Group,
  File,
  Config,
  Code extends string = never,
>(
  declared: Feature<Deps, Modules, OperationDeps, Group, File, Config, Code>,
): Feature<Deps, Modules, OperationDeps, Group, File, Config> {
  return declared;
}

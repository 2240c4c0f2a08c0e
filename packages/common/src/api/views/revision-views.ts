import type { Problem } from '../../base/errors/shoal-error.js';
import type { Integer, Timestamp } from '../../base/numbers.js';
import type { IntendedChange } from '../../model/routing/route-views.js';
import type { RolloutStrategy, Spec } from '../../model/spec/spec.js';

export type RevisionStatus = 'pending' | 'rolling-out' | 'active' | 'failed' | 'aborted' | 'superseded';

/** A revision of the spec. */
export interface RevisionView {
  readonly number: Integer;
  readonly createdAt: Timestamp;
  readonly author: string;
  readonly reason: string;
  readonly status: RevisionStatus;
  /** SHA-256 of the spec's text, in hex. */
  readonly specHash: string;
  /** That of the text as it was sent. Absent unless the controller wrote uploads into it. */
  readonly sentHash?: string;
  readonly basedOn: Integer;
  /** What it changed. */
  readonly summary?: RevisionSummary;
  /** Absent unless the controller took it from Git. */
  readonly commit?: RevisionCommit;
  /** The controller made it so that the spec matches the result of a rollout. It changes no node. */
  readonly isCorrection?: boolean;
}

/** The Git commit of a revision. */
export interface RevisionCommit {
  /** The whole hash. */
  readonly id: string;
  readonly author: string;
  readonly subject: string;
}

/** What a revision changed, compared with the one that ran before. */
export interface RevisionSummary {
  /** For people: `Added shop. Changed port of web`. */
  readonly text: string;
  /** The services that it added, changed or removed. */
  readonly services: readonly string[];
}

/** A revision with its spec. */
export interface RevisionDetail extends RevisionView {
  /** The spec as its author wrote it (YAML). */
  readonly spec: string;
  /** The unsuccessful changes in it, and what a restore does about them. */
  readonly restoreWarnings?: readonly string[];
}

/** A spec after edits. It isn't stored. */
export interface EditedSpec {
  /** As YAML. */
  readonly spec: string;
  /** Its values, with aliases resolved and without defaults. @asType object */
  readonly content: Spec;
  /** Unified diff of the edits; empty if they change nothing. */
  readonly diff: string;
  /** The newest revision, to be passed to `spec.apply` as `basedOn`; 0 if there is none yet. */
  readonly basedOn: Integer;
  /** The edited revision. Pass it on instead of `basedOn` to change only the edited services. Absent: there is none. */
  readonly editOf?: Integer;
  readonly warnings: readonly string[];
  /** With `check`: why it can't be applied. Absent if there are none. */
  readonly problems?: readonly Problem[];
  /** With `check`, if it has no problems. */
  readonly ports?: readonly PortChange[];
}

/** A port that a service begins or ceases to listen on. */
export interface PortChange {
  readonly service: string;
  readonly action: 'open' | 'close';
  /** What the blueprint calls it. */
  readonly name: string;
  readonly port: Integer;
  readonly protocol: 'tcp' | 'udp';
  /** Other hosts can't reach it. */
  readonly isLocal: boolean;
}

/** A value that differs between two specs. */
export interface SpecChange {
  readonly kind: 'added' | 'removed' | 'changed';
  /**
   * Where it is in the spec: `services.web.params.port`. For what the controller has decided: `instances of web`,
   * `image NAME of web`.
   */
  readonly path: string;
  readonly before?: unknown;
  readonly after?: unknown;
}

/**
 * A secret that has different values in two revisions. The versions identify the values without revealing
 * them.
 */
export interface SecretChange {
  readonly name: string;
  /** Services of the later revision that use it. */
  readonly services: readonly string[];
  readonly before: string;
  readonly after: string;
}

/** What changed between two revisions. */
export interface RevisionDiff {
  readonly from: Integer;
  readonly to: Integer;
  readonly changes: readonly SpecChange[];
  /** Secrets that both revisions use, with different values. */
  readonly secrets: readonly SecretChange[];
  /** Unified diff of the specs; empty if they are the same. */
  readonly text: string;
}

/** The result of applying a spec. */
export interface ApplyResult {
  readonly revision: Integer;
  /**
   * False if the spec and every manifest are the same as in the running revision. No new revision was created
   * then.
   */
  readonly changed: boolean;
  /** The services with a count whose instances start or stop. Absent if there are none. */
  readonly placement?: readonly PlanPlacement[];
  /** Valid parts of the spec that are probably mistakes, and unconfirmed losses. Absent if there are none. */
  readonly warnings?: readonly string[];
}

/** What would change on a node. */
export interface PlanNode {
  readonly node: string;
  /** Its address without a port; absent if it has never connected. */
  readonly address?: string;
  /** `change`, `same`, `new` (nothing runs there yet) or `remove` (services are removed). */
  readonly action: string;
  readonly services: readonly string[];
  /** The result of the node's dry run, if one was requested. */
  readonly differences: readonly {
    readonly service: string;
    readonly step: string;
    readonly difference: string;
    /**
     * Why the node would refuse the change, with the output of the program that refused it; empty if it
     * wouldn't.
     */
    readonly problem: string;
    /** What would be done to the service's process: `start`, `reload`, `restart` or `stop`. Absent for other steps. */
    readonly action?: string;
  }[];
  /** Why there is no dry run, for example `not connected`. */
  readonly note: string;
  /** The error of the last attempt if exactly this change failed there before; otherwise empty. */
  readonly refused: string;
  /** The services that `refused` quotes; an empty name stands for the node itself. Absent: it is empty. */
  readonly refusedServices?: readonly string[];
}

/** Where a service with a count would run, and why. */
export interface PlanPlacement {
  readonly service: string;
  readonly count: Integer;
  /** Sorted. Fewer than `count` if there aren't enough free nodes. */
  readonly nodes: readonly string[];
  readonly changes: readonly {
    readonly node: string;
    readonly action: 'start' | 'stop';
    /** For people: why this node. */
    readonly reason: string;
  }[];
}

/** A secret with a newer value than the one the newest revision uses. */
export interface PlanSecret {
  readonly name: string;
  /** Services of the spec that use it. */
  readonly services: readonly string[];
  /** It comes from a file, and the newest revision doesn't use it. */
  readonly isNew?: boolean;
}

/** The secrets and certificates in a spec's `create` that don't exist yet. */
export interface PlanCreate {
  /** Their names. */
  readonly secrets: readonly string[];
  readonly certificates: readonly { readonly name: string; readonly hosts: readonly string[] }[];
}

/** A service that would run another version or another content of its blueprint. */
export interface BlueprintChange {
  readonly service: string;
  /** `name@version`. */
  readonly before: string;
  /** `name@version`; the same as `before` if only the content changed. */
  readonly after: string;
}

/** How the rollout would proceed, given the current state of the nodes. */
export interface PlanRollout {
  readonly strategy: RolloutStrategy;
  /** Names of the nodes in each batch, in order. Nodes that are up to date are in none. */
  readonly batches: readonly (readonly string[])[];
  /** How many nodes change at the same time, at most. */
  readonly atOnce: Integer;
  /**
   * When the rollout continues after a canary by itself, in milliseconds; null if an operator has to promote
   * it.
   */
  readonly promoteAfterMs: Integer | null;
  /** If a node fails: `undo` rolls back all nodes that the rollout changed, `stop` only the failed one. */
  readonly onFailure: 'undo' | 'stop';
  readonly gate: PlanGate;
  /** Changed services whose traffic is checked. Empty or absent if traffic isn't checked at all. */
  readonly watched?: readonly WatchedService[];
  /** Changed services whose traffic can't be checked. Empty if traffic isn't checked at all. */
  readonly unwatched: readonly UnwatchedService[];
  /** Changed services that get requests before and after their change, if they serve HTTP. */
  readonly rehearsed?: readonly RehearsedService[];
  /** How long changed services are watched after the end, in milliseconds; 0 or absent: not at all. */
  readonly watchMs?: Integer;
  /** The tasks that run first. Absent: none. */
  readonly tasks?: readonly PlannedTask[];
  /** Where access rules and maintenance pages change. The gate accepts their answers. Absent: nowhere. */
  readonly intended?: readonly IntendedChange[];
}

/** A task that runs before a service gets a new version. */
export interface PlannedTask {
  readonly service: string;
  readonly task: string;
  /** Once it has run, the rollout isn't undone, whatever `onFailure` says. */
  readonly preventsUndo: boolean;
}

/** A changed service and the requests of its rehearsal. */
export interface RehearsedService {
  readonly service: string;
  /** Each with the host name in front, if it has one. */
  readonly paths: readonly string[];
}

/** A changed service whose traffic is checked for the same time on some nodes. */
export interface WatchedService {
  readonly service: string;
  /** In the order of the rollout. */
  readonly nodes: readonly string[];
  /** How long, in milliseconds, depending on the number of requests; 0: not on these nodes. */
  readonly observeMs: Integer;
}

/** A service that is judged only by its health checks. */
export interface UnwatchedService {
  readonly service: string;
  /**
   * `untold`: none of its log sources reports requests (`traffic` in the blueprint). Only version 0.1.0 returned
   * `undrained`.
   */
  readonly why: 'undrained' | 'untold';
}

/** The limits for a changed service's traffic, compared with the traffic before the change. */
export interface PlanGate {
  /**
   * How long traffic is checked, in milliseconds; 0: not at all; null: the spec doesn't set it, so it depends on
   * the node (`PlanRollout.watched`).
   */
  readonly observeMs: Integer | null;
  /** By how much the share of failed requests (0 to 1) may rise. */
  readonly maxErrorRateIncrease: number;
  /** By which fraction the 95th percentile of the response time may rise. */
  readonly maxLatencyIncrease: number;
  /** Traffic isn't judged with fewer requests. */
  readonly minRequests: Integer;
}

/** Something that a change takes away, and that its author should confirm. */
export interface Loss {
  /**
   * `removal`: a service stops on nodes. `revert`: a change by someone else is undone. `lockout`: a port, a route or an admin console closes that has clients.
   * `migration`: an earlier release starts on migrated data. `old-secret`: a replaced value returns.
   */
  readonly kind: 'removal' | 'revert' | 'lockout' | 'migration' | 'old-secret';
  readonly text: string;
  /** Of a removal, a lockout or a migration. */
  readonly service?: string;
}

/** What applying a spec would change. */
export interface Plan {
  /**
   * The revision that the plan compares with, to be passed to `spec.apply` as `basedOn`; 0 if there is none
   * yet.
   */
  readonly basedOn: Integer;
  /** That revision in words, including its outcome if the nodes don't run it. */
  readonly against: string;
  readonly changes: readonly SpecChange[];
  /** Changed blueprints of services that exist in both revisions. */
  readonly blueprints: readonly BlueprintChange[];
  /** Unified diff of the specs. */
  readonly text: string;
  /** Only from `spec.preview`: what a plan or the commit would also check, in words. */
  readonly unchecked?: readonly string[];
  readonly nodes: readonly PlanNode[];
  readonly rollout: PlanRollout;
  /** Absent if no service has a count. */
  readonly placement?: readonly PlanPlacement[];
  /** What would be created. Absent if nothing is missing. */
  readonly create?: PlanCreate;
  /** Secrets whose newest value would be rolled out. */
  readonly secrets: readonly PlanSecret[];
  /** Absent if there are none. */
  readonly losses?: readonly Loss[];
  /** Sentences about the ports that become public, or closed, and about `adminNetworks`. Absent: none. */
  readonly ports?: readonly string[];
  readonly warnings: readonly string[];
}

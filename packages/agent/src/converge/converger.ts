import type {
  FoundProgram,
  GatePolicy,
  Manifest,
  MemberView,
  NodeReport,
  ReportValues,
  StepDifference,
  StepEvent,
} from '@shoal/common';
import type { Enrolled } from '../membership/enrolled.js';
import type { BackendPorts } from '../membership/offline-backends.js';
import type { ObservedService } from '../observe/model/observed-service.js';
import type { Supply } from '../trust/certificates/supply.js';
import type { Grant } from '../trust/lease/lease-states.js';
import type { SecretValue } from '../trust/secrets/secret-store.js';
import type { ConvergeState, Failure } from './model/state.js';

/**
 * What templates know about the host and the cluster, besides the service's parameters (docs/blueprints.md).
 */
export interface TemplateFacts {
  readonly node: {
    readonly name: string;
    readonly site: string /** Host part of the gossip address. */;
    readonly address: string;
  };
  readonly facts: Readonly<Record<string, string>>;
  /** Living members including this node, sorted by name; never empty. */
  readonly members: readonly MemberView[];
  /** Limits remembered pools and proxies. Absent: this node has no list. */
  readonly enrolled?: Enrolled | undefined;
  /** The members are from when this node left the gossip. Default: they are current. */
  readonly membersFrozen?: boolean;
  /** This node has started and hasn't found any of the members yet that it knew before. Default false. */
  readonly isRejoining?: boolean;
  readonly lease: Grant;
  /** Absent: the agent answers no health checks. */
  readonly health?: HealthFacts;
}

/** How load balancers outside the cluster check this node. */
export interface HealthFacts {
  /** The host:port at which this host reaches the agent's health address; empty if there is none. */
  readonly address: string;
  /** The agent has a port for checks from other hosts. */
  readonly isExposed: boolean;
  /** How long these load balancers need to notice a change, in milliseconds. */
  readonly drainWaitMs: number;
}

/** The repaired steps, or the step that failed; after a failure the repair was rolled back. */
export interface RepairOutcome {
  readonly repaired: readonly { readonly service: string; readonly step: string }[];
  readonly failure: Failure | null;
}

/** How a manifest was offered. */
export interface OfferOptions {
  /** Apply it even though it failed on this node before. */
  readonly retryFailed: boolean;
  /** The controller's number for this offer, which failures refer to. Default 0. */
  readonly attempt?: number;
  /** Values of the secrets in the manifest. Default: none. */
  readonly secrets?: readonly SecretValue[];
  /** How to compare traffic after the change; absent: with the defaults. */
  readonly gate?: GatePolicy;
}

/**
 * Applies manifests to this host and tracks the three hashes. Works on one manifest at a time; a new offer
 * replaces the previous one, whose changes are undone. State survives kill -9 at any point: every change is on disk first, with
 * what is needed to undo it, and `start` resumes from there.
 */
export interface Converger {
  /**
   * Loads the state, resumes or rolls back an interrupted attempt, supervises the services in force, and
   * renders them again for changed members and leases.
   */
  start(): Promise<void>;
  /** Stops supervising. systemd services keep running; child processes are stopped gracefully. */
  stop(): Promise<void>;
  /**
   * Starts to apply a manifest with a verified signature. Does nothing if it is already running, or if this
   * content failed here before and `retryFailed` isn't set. `acceptedHash` is its content hash.
   */
  offer(manifest: Manifest, acceptedHash: string, options: OfferOptions): void;
  /** Replaces the controller's certificates and challenges. Services get them like changed members. */
  supply(supply: Supply): void;
  /** The manifest in force or the last offered one, if it has that content hash. */
  held(hash: string): Manifest | undefined;
  /**
   * Shows what applying the manifest would change, without changing anything. `secrets` and `supply`: values
   * and certificates for the manifest; default none.
   */
  check(
    manifest: Manifest,
    secrets?: readonly SecretValue[],
    supply?: Supply,
  ): Promise<readonly StepDifference[]>;
  /**
   * Repairs the drifted steps of a service (empty: of all) once, whatever its policy. Runs after the current
   * task and resolves when done. Rejects with `failed_precondition` if it can't start.
   */
  repair(service: string): Promise<RepairOutcome>;
  /** The running programs that can be adopted, with their configuration. Changes nothing. */
  findPrograms(): Promise<readonly FoundProgram[]>;
  /** The rows of a service's report. Rejects with `step_failed`. */
  serviceReport(service: string, report: string): Promise<readonly ReportValues[]>;
  /** The full report of the present state, `full: true`. */
  report(): NodeReport;
  /** What runs on this host. */
  inForce(): Pick<ConvergeState, 'manifest' | 'services'>;
  /** The packages whose versions the manifest in force sets. Rejects if it can't be rendered. */
  pinnedPackages(): Promise<readonly string[]>;
  observed(): readonly ObservedService[];
  /** Services that load balancers shouldn't use, for the gossip; `*` alone: all services of this node. */
  draining(): readonly string[];
  /**
   * Drains exactly these services for an operator (`*`: all) until the next call, also over restarts of agent
   * and controller.
   */
  drain(services: readonly string[]): Promise<void>;
  /** Members or lease changed: renders the templates again after a short delay, and applies them. */
  factsChanged(): void;
}

/** Receives the converger's events. Calls are synchronous and must not throw. */
export interface ConvergeListener {
  /** `Converger.report` returns something else now. */
  reportChanged(): void;
  stepEvent(event: StepEvent): void;
  observedChanged(services: readonly ObservedService[]): void;
  /** The ports that load balancers on this host send requests to, after each rendering. */
  backendPorts(ports: BackendPorts): void;
  /** A line of a child process's output (process supervisor). */
  processOutput(service: string, line: string): void;
}

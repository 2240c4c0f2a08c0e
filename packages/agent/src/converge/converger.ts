import type {
  ActionRequest__Output,
  ActionResult,
  DrillRequest__Output,
  FoundProgram,
  GatePolicy,
  Manifest,
  NodeReport,
  OfferPart,
  ReportValues,
  SealedResult__Output,
  ServiceFileView,
  StepDifference,
  SurgePorts,
} from '@shoal/common';
import type { ReleasePhase } from '../membership/release-tags.js';
import type { ObservedService } from '../observe/model/observed-service.js';
import type { CredentialBundle } from '../trust/certificates/supply.js';
import type { SecretValue } from '../trust/secrets/secret-store.js';
import type { ServiceCommands } from './commands/service-commands.js';
import type { ServiceLeftovers } from './commands/service-leftovers.js';
import type { OpenState } from './drain/open-requests.js';
import type { RepairOutcome } from './model/outcome.js';
import type { Occupant } from './model/rendered.js';
import type { ConvergeState } from './model/state.js';
import type { CallProxies } from './proxy/call-proxies.js';

/** How a manifest was offered. */
export interface OfferOptions {
  /** The number of the request, which failures refer to. What has failed is only tried again by a higher one. Default 0. */
  readonly attempt?: number;
  /** Values of the secrets in the manifest. Default: none. */
  readonly secrets?: readonly SecretValue[];
  /** How to compare traffic after the change; absent: with the defaults. */
  readonly gate?: GatePolicy;
  /** They replace `gate`. Default: one part with all services. */
  readonly parts?: readonly OfferPart[];
  /** See `Offer.mixed`. Default: false. */
  readonly isMixed?: boolean;
}

/**
 * Applies manifests to this host and tracks the three hashes. The parts of an offer run side by side; a new offer
 * undoes those whose services it changes again. State survives kill -9 at any point: every change is on disk first, with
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
   * request has failed here before. `acceptedHash` is its content hash.
   */
  offer(manifest: Manifest, acceptedHash: string, options: OfferOptions): void;
  /** Replaces the controller's certificates and challenges. Services get them like changed members. */
  supply(supply: CredentialBundle): void;
  /** The cluster's CA for services, as PEM. Empty: unknown. */
  clusterCa?(): string;
  /** Repeats failed renewals at once. A controller on hold signs certificates, but sends no supply. */
  retryCertificates(): void;
  /** The manifest in force or the last offered one, if it has that content hash. */
  held(hash: string): Manifest | undefined;
  /**
   * Shows what applying the manifest would change, without changing anything. `secrets` and `supply`: values
   * and certificates for the manifest; default none.
   */
  check(
    manifest: Manifest,
    secrets?: readonly SecretValue[],
    supply?: CredentialBundle,
  ): Promise<readonly StepDifference[]>;
  /** Starts to fetch the downloads and images of a manifest that will be offered soon. Arguments as for `check`. */
  fetchAhead(manifest: Manifest, secrets?: readonly SecretValue[], supply?: CredentialBundle): Promise<void>;
  /**
   * Repairs the drifted steps of a service (empty: of all) once, whatever its policy. Runs after the service's
   * running change, and resolves when done. Rejects with `failed_precondition` if it can't start.
   */
  repair(service: string): Promise<RepairOutcome>;
  /** The running programs that can be adopted, with their configuration. Changes nothing. */
  findPrograms(): Promise<readonly FoundProgram[]>;
  /** The rows of a service's report. Rejects with `step_failed`. */
  serviceReport(service: string, report: string): Promise<readonly ReportValues[]>;
  /** Runs an action of a service. Never rejects. */
  runAction(request: ActionRequest__Output): Promise<ActionResult>;
  /** Starts an application on its restored data. Never rejects. */
  drill(request: DrillRequest__Output): Promise<SealedResult__Output>;
  /** The files of a service, without secrets. */
  serviceFiles(service: string): Promise<readonly ServiceFileView[]>;
  readonly commands: Pick<ServiceCommands, 'needless' | 'run'>;
  readonly leftovers: Pick<ServiceLeftovers, 'list' | 'purge'>;
  readonly calls: Pick<CallProxies, 'asks' | 'usage'>;
  /** The full report of the present state, `full: true`. */
  report(): NodeReport;
  /** What runs on this host. */
  inForce(): Pick<ConvergeState, 'manifest' | 'services' | 'stopped' | 'kept'> &
    Partial<Pick<ConvergeState, 'pools' | 'ports' | 'isLost' | 'applied'>>;
  /** The highest revision that was offered since the agent started, even if it was rolled back. */
  readonly newestOffered?: Manifest | undefined;
  readonly lastOffered?: Manifest | undefined;
  /** Whether the last offer had parts. */
  readonly isMixed?: boolean;
  /** The packages whose versions the manifest in force sets. Rejects if it can't be rendered. */
  pinnedPackages(): Promise<readonly string[]>;
  /** Installs a package for the agent's own use, without those that it recommends. Rejects with a StepError. */
  install?(name: string): Promise<void>;
  /** The services in force, for the firewall. Undefined: they aren't known, or can't be rendered. */
  occupants?(): Promise<readonly Occupant[] | undefined>;
  /** Whether an attempt has the service. */
  isChanging?(service: string): boolean;
  observed(): readonly ObservedService[];
  /** Services that load balancers shouldn't use, for the gossip; `*` alone: all services of this node. */
  draining(): readonly string[];
  /** The phases of the services that are being changed, for the gossip. */
  phases(): ReadonlyMap<string, ReleasePhase>;
  /** Temporary second copies of services, for the gossip. */
  surges(): ReadonlyMap<string, SurgePorts>;
  /**
   * Drains exactly these services for an operator (`*`: all) until the next call, also over restarts of agent
   * and controller.
   */
  drain(services: readonly string[]): Promise<void>;
  /** What such a service is still working on. The first call starts the time limits. */
  openRequests(service: string): Promise<OpenState>;
  /** Describes the load balancers that may still use a drained service. Call it until there are none. */
  awaitedBalancers(service: string): Promise<readonly string[]>;
  /** The services that reach no primary through one of their local proxies or tunnels. */
  cutOff(): readonly string[];
  /** Members or lease changed: renders the templates again after a short delay, and applies them. */
  factsChanged(): void;
}

import type { BackoffLimits, Logger } from '@shoal/common';
import type { Clock } from '../host/clock.js';
import type { RunCommand } from '../host/command.js';
import type { SupervisorKind } from '../host/config.js';
import type { TrafficReader } from '../observe/traffic/window.js';
import type { ProcessTiming } from '../supervise/supervised-process.js';
import type { SignCertificate } from '../trust/certificates/issuer.js';
import type { SecretStore } from '../trust/secrets/secret-store.js';
import type { ControllerPackages } from './context/controller-packages.js';
import type { Probe } from './context/health.js';
import type { HostAccess } from './context/host-access.js';
import type { ConvergeListener } from './context/listener.js';
import type { TaskController } from './context/task-controller.js';
import type { CheckDrain } from './drain/progress.js';
import type { Lookup } from './follow/host-addresses.js';
import type { TemplateFacts } from './model/facts.js';

/** Options of a converger. The optional ones are for tuning and tests. */
export interface ConvergerOptions {
  /** The agent's data directory, which the agent has locked. */
  readonly dataDir: string;
  readonly supervisor: SupervisorKind;
  /** What templates see; called for each rendering. */
  readonly facts: () => TemplateFacts;
  readonly listener: ConvergeListener;
  /** The controller's repository. Absent without a cluster. */
  readonly packages?: ControllerPackages | undefined;
  /** Has the cluster's CA sign this node's certificates. Absent without a cluster. */
  readonly sign?: SignCertificate | undefined;
  /** Absent without a cluster. */
  readonly tasks?: TaskController | undefined;
  /** Absent without a cluster. */
  readonly checkDrain?: CheckDrain | undefined;
  readonly cover?: HostAccess['cover'];
  readonly logger: Logger;
  /** Default: the host's clock. */
  readonly clock?: Clock;
  /** Runs commands. Default: real processes. */
  readonly run?: RunCommand;
  /** Checks health. Default: real requests. */
  readonly probe?: Probe;
  /** The services' traffic. Default: unknown. */
  readonly traffic?: TrafficReader;
  /**
   * How long to collect changed facts before rendering again, in milliseconds; renderings are at least twice
   * as far apart. Default 500.
   */
  readonly factsDelayMs?: number;
  /**
   * How long `stop` waits for the current step before it terminates its command, in milliseconds. Default
   * 10000.
   */
  readonly stopGraceMs?: number;
  /** Default: the secrets in the data directory. */
  readonly secrets?: SecretStore;
  /** Waits between retries after temporary failures. Default: 5 s to 2 minutes. */
  readonly retry?: BackoffLimits;
  /** How often to check for drift, in milliseconds. Default 10000. */
  readonly driftIntervalMs?: number;
  /** How often to check what services follow, in milliseconds. Default 10000. */
  readonly followIntervalMs?: number;
  /** Resolves the host names that services follow. Default: the host's resolver. */
  readonly lookup?: Lookup;
  /** Timing of child processes (process supervisor). */
  readonly processTiming?: Partial<ProcessTiming>;
}

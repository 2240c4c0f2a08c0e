import type { FailurePart } from '../../base/errors/coded-text.js';
import type { Integer, Timestamp } from '../../base/numbers.js';
import type { DriftPolicy } from '../../model/spec/spec.js';
import type { MemberState } from '../../model/template/member-view.js';
import type { GossipKeyState } from '../../wire/identity/gossip-key-state.js';
import type { NodeLeaseView } from './license-views.js';
import type { UpdatesView } from './maintenance-views.js';

export type ConvergeStateName = 'unknown' | 'idle' | 'converging' | 'gating' | 'undoing' | 'failed';

/** Why a change failed on a node. */
export interface FailureView {
  readonly service: string;
  /** Id of the step, or `health`, `rehearsal`, `gate`, `deadline`. */
  readonly step: string;
  readonly message: string;
  /** The message as codes, the root cause first. Absent: there is only the text. */
  readonly parts?: readonly FailurePart[];
  /** The last lines that the failed command printed. */
  readonly output: string;
  /** The node was rolled back. */
  readonly undone: boolean;
  /** It failed before anything was changed, so there was nothing to roll back. */
  readonly untouched?: boolean;
  /** Steps that ran and have no undo command, such as a migration, as `service/step`. Absent: none. */
  readonly lastingSteps?: readonly string[];
  /** With `undone`, the previous version was back, but didn't work. Otherwise it couldn't be restored. Absent: neither. */
  readonly rollbackFailure?: RollbackFailureView;
}

/** Why a rollback didn't end with a working previous version. */
export interface RollbackFailureView {
  readonly service: string;
  readonly message: string;
}

/**
 * A step that failed for a temporary reason, such as a lock or the network, and that the node retries by
 * itself.
 */
export interface RetryView {
  readonly service: string;
  /** Id of the failed step. */
  readonly step: string;
  /** What it waits for. */
  readonly message: string;
  /** Number of the next attempt: 2 after the first one failed. */
  readonly attempt: Integer;
  readonly nextAt: Timestamp;
}

/** A service on a node. */
export interface ServiceStatusView {
  readonly service: string;
  readonly process: string;
  readonly health: string;
  readonly detail: string;
  readonly startedAt: Timestamp | null;
  readonly restarts: Integer;
  /**
   * How its process last ended unexpectedly: `exit code 1`, `signal SIGKILL`, `out of memory ...`. Absent if it
   * didn't, or if the reason is unknown.
   */
  readonly exit?: string;
  /** How long load balancers outside the cluster need to notice a drain. Absent if none checks the service. */
  readonly outerDrainMs?: Integer;
  /** What needs attention according to its health check, although it works. Absent: nothing. */
  readonly warning?: string;
  /** An operator has stopped it. Absent: no. */
  readonly stopped?: boolean;
  /** It is drained, because it can't reach a primary that other instances can. `warning` says which. Absent: no. */
  readonly cutOff?: boolean;
  /** It is the service's primary. Absent: it isn't, or the service has none. */
  readonly primary?: boolean;
  /** It still runs code from before an update of its host. Absent: it doesn't. */
  readonly pendingRestart?: PendingRestartView;
}

/** A restart that an update of the host requires. */
export interface PendingRestartView {
  /** For people: `libssl.so.3 was updated`. */
  readonly reason: string;
  /** A reload loads the new code too. */
  readonly reloadSuffices: boolean;
}

/** The hash of a manifest's content, and its revision. */
export interface HashView {
  readonly hash: string;
  readonly revision: Integer;
}

/** A step whose result was changed on the host after it was applied. */
export interface DriftView {
  readonly service: string;
  /** Id of the step. */
  readonly step: string;
  /** When the agent first detected it since its last start. */
  readonly since: Timestamp;
  /**
   * From the current to the desired state: a unified diff for files. The content is left out if only the
   * file's owner may read it.
   */
  readonly difference: string;
  /** `services.NAME.drift` in the spec. */
  readonly policy: DriftPolicy;
  /**
   * `left`: it isn't repaired; `repairing`: the repair is pending or in progress; `failed`: the repair failed
   * (`detail`) and is retried at `retryAt`; `flapping`: it returned after each of three repairs within 10
   * minutes, so repairs stopped.
   */
  readonly state: 'left' | 'repairing' | 'failed' | 'flapping';
  readonly detail: string;
  readonly retryAt: Timestamp | null;
}

/** Drift, with its node. */
export interface NodeDriftView extends DriftView {
  readonly node: string;
}

/** A certificate that a service presents to its clients. */
export interface ServiceCertificateView {
  readonly service: string;
  /** The file on the node. */
  readonly path: string;
  readonly expiresAt: Timestamp;
}

/** A node. `desired`, `failed` and `running` say what it should run, what failed there, and what it runs. */
export interface NodeView {
  readonly name: string;
  readonly site: string;
  /** From its join token. Absent: none. */
  readonly labels?: readonly string[];
  /** It is ephemeral, and is forgotten when its host has been gone this long. Absent: it stays until it is removed. */
  readonly forgetAfter?: string;
  /** Gossip address, host:port; empty until the node first connects. */
  readonly address: string;
  /** The IP address from `node.readdress`. Absent: automatic, or the node isn't connected. */
  readonly chosenAddress?: string;
  /** Oldest first. Absent: it was never renamed. */
  readonly formerNames?: readonly string[];
  readonly agentVersion: string;
  /** Its agent runs another release than the controller, and gets no new manifest until this side is upgraded. */
  readonly needsUpgrade?: 'agent' | 'controller';
  readonly facts: Readonly<Record<string, string>>;
  readonly enrolledAt: Timestamp;
  readonly certificateExpiresAt: Timestamp;
  /** It can renew its certificate even after that has expired, without `node.readmit`. */
  readonly isReadmitted?: boolean;
  /** The controller has a connection to the agent. */
  readonly connected: boolean;
  readonly lastSeenAt: Timestamp | null;
  /** Its state in the gossip, as the controller sees it; null if it isn't a member yet. */
  readonly member: MemberState | null;
  readonly desired: HashView | null;
  readonly failed: (HashView & { readonly failure: FailureView }) | null;
  readonly running: HashView | null;
  readonly state: ConvergeStateName;
  readonly services: readonly ServiceStatusView[];
  /** Null if it has none or its agent doesn't report them. */
  readonly gossipKeys: GossipKeyState | null;
  /** Services that the node reports as drained. */
  readonly draining: readonly string[];
  /** Services that an operator drained, until they are undrained; `*` means all. */
  readonly drainAsked: readonly string[];
  /** Drift, as last reported by its agent. */
  readonly drifts: readonly DriftView[];
  /** Null if the agent doesn't report it or has never connected. */
  readonly lease: NodeLeaseView | null;
  /** The location that its agent reports, if moving there needs `node.approve-move`. */
  readonly pendingSite?: string;
  /** Absent if nothing is retried. */
  readonly retry?: RetryView;
  /** Absent until its agent has looked for system updates. */
  readonly updates?: UpdatesView;
  /** Certificates of its services, the first to expire first. Absent if the agent doesn't report them. */
  readonly certificates?: readonly ServiceCertificateView[];
  /** Services that pass their health checks here, but cause a fault. The node is shown as `unhealthy`. Absent: none. */
  readonly failing?: readonly string[];
  /**
   * `ok`: connected, up to date and healthy; `converging`: a change is in progress; `failed`: the last change
   * failed after it had started, or the node runs nothing because of it; `behind`: not up to date, and no change is in progress; `drifted`: up to date, but something was
   * changed on the host; `unreachable`: either the connection or the gossip fails; `down`: both fail; `new`:
   * it never connected.
   */
  readonly status:
    | 'ok'
    | 'converging'
    | 'failed'
    | 'unhealthy'
    | 'behind'
    | 'drifted'
    | 'unreachable'
    | 'down'
    | 'new';
}

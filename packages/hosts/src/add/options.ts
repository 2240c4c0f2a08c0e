import type {
  AddHostResult,
  AddHostStep,
  AddHostStepState,
  HostCheckTopic,
  HostCheckView,
  OperationInput,
  OperationOutput,
  ProxySettings,
  StreamOperationName,
  UnaryOperationName,
} from '@shoal/common';
import type { Connect, Target } from '../ssh/index.js';

/** The controller's operations, with the rights of the admin who adds the hosts. */
export interface AddCluster {
  call<N extends UnaryOperationName>(operation: N, input: OperationInput<N>): Promise<OperationOutput<N>>;
  watch<N extends StreamOperationName>(
    operation: N,
    input: OperationInput<N>,
    signal: AbortSignal,
  ): AsyncIterable<OperationOutput<N>>;
}

/** Progress of an addition. Each host ends with one `result`. Steps can repeat after a lost connection. */
export type AddEvent =
  | { readonly type: 'checked'; readonly checks: readonly HostCheckView[] }
  | {
      readonly type: 'step';
      readonly host: string;
      readonly step: AddHostStep;
      readonly state: AddHostStepState;
      readonly text: string;
    }
  | { readonly type: 'output'; readonly host: string; readonly step: AddHostStep; readonly line: string }
  | ({ readonly type: 'result' } & AddHostResult);

/** The setting `proxy` for the hosts, with the password instead of its file. */
export interface HostProxy extends Omit<ProxySettings, 'passwordFile'> {
  readonly password?: string;
}

interface CommonOptions {
  /** Default: each host keeps its setting. */
  readonly proxy?: HostProxy | undefined;
  readonly targets: readonly Target[];
  /** Names of targets that joined in an earlier run. They get no login: only their services are awaited. */
  readonly joined?: readonly string[];
  /** Is called again after a lost connection. Every connection is closed by the end. */
  readonly connect: Connect;
  readonly cluster: AddCluster;
  readonly onEvent: (event: AddEvent) => void;
  /** Unfinished hosts end as `interrupted`. */
  readonly signal?: AbortSignal | undefined;
  /** Hosts in progress at the same time. Default: 10. */
  readonly parallel?: number | undefined;
  /** Limit of each wait: for a lock, a reboot, the join, the services. Default: 10 minutes. */
  readonly timeoutMs?: number | undefined;
  /** Time between two tries during a wait. Default: 1000. */
  readonly intervalMs?: number;
}

/** Hosts to check and install. */
export interface AddOptions extends CommonOptions {
  /** The controller's `host:port` for these hosts. Default: the check finds it. */
  readonly controller?: string | undefined;
  /** Topics of the check whose problems are only warnings. */
  readonly ignore?: readonly HostCheckTopic[] | undefined;
}

/** Hosts to install. */
export interface InstallOptions extends CommonOptions {
  /** A host isn't touched unless its check is here and `ready`. */
  readonly checks: readonly HostCheckView[];
}

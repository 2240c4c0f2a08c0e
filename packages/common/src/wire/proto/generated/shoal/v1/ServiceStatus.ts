// Original file: shoal/v1/link.proto

import type { Long } from '@grpc/proto-loader';

export interface ServiceStatus {
  'service'?: (string);
  /**
   * `running`, `stopped`, `starting`, `failed`.
   */
  'process'?: (string);
  /**
   * `healthy`, `unhealthy`, `unknown`.
   */
  'health'?: (string);
  /**
   * What the health check last said, for people.
   */
  'detail'?: (string);
  /**
   * Milliseconds since the epoch at which the process last started; 0: unknown.
   */
  'startedAtMs'?: (number | string | Long);
  /**
   * Times that the agent or systemd restarted the process since the agent's start.
   */
  'restarts'?: (number);
  /**
   * How the process last ended unexpectedly: `exit code 1`, `signal SIGKILL`, `out of memory`; absent: it didn't, or the reason is unknown.
   */
  'exit'?: (string);
  /**
   * Milliseconds that load balancers outside the cluster need to notice a drain; absent: none checks the service.
   */
  'outerDrainMs'?: (number | string | Long);
  /**
   * What needs attention according to its health check, although it works; absent: nothing.
   */
  'warning'?: (string);
  /**
   * Milliseconds since the epoch at which the agent first saw it as the primary; absent: it isn't one.
   */
  'primarySinceMs'?: (number | string | Long);
  /**
   * An operator has stopped it.
   */
  'stopped'?: (boolean);
  /**
   * The primary's generation: a higher one replaces the others. Absent: 0.
   */
  'primaryGeneration'?: (number | string | Long);
  /**
   * It is drained, because it reaches no primary while other instances do. `warning` says which.
   */
  'cutOff'?: (boolean);
  /**
   * Why it must restart to use the host's updates: `libssl.so.3 was updated`; absent: it needn't.
   */
  'restartReason'?: (string);
  /**
   * A reload does that too.
   */
  'reloadSuffices'?: (boolean);
  '_exit'?: "exit";
  '_outerDrainMs'?: "outerDrainMs";
  '_warning'?: "warning";
  '_primarySinceMs'?: "primarySinceMs";
  '_stopped'?: "stopped";
  '_primaryGeneration'?: "primaryGeneration";
  '_cutOff'?: "cutOff";
  '_restartReason'?: "restartReason";
  '_reloadSuffices'?: "reloadSuffices";
}

export interface ServiceStatus__Output {
  'service': (string);
  /**
   * `running`, `stopped`, `starting`, `failed`.
   */
  'process': (string);
  /**
   * `healthy`, `unhealthy`, `unknown`.
   */
  'health': (string);
  /**
   * What the health check last said, for people.
   */
  'detail': (string);
  /**
   * Milliseconds since the epoch at which the process last started; 0: unknown.
   */
  'startedAtMs': (number);
  /**
   * Times that the agent or systemd restarted the process since the agent's start.
   */
  'restarts': (number);
  /**
   * How the process last ended unexpectedly: `exit code 1`, `signal SIGKILL`, `out of memory`; absent: it didn't, or the reason is unknown.
   */
  'exit'?: (string);
  /**
   * Milliseconds that load balancers outside the cluster need to notice a drain; absent: none checks the service.
   */
  'outerDrainMs'?: (number);
  /**
   * What needs attention according to its health check, although it works; absent: nothing.
   */
  'warning'?: (string);
  /**
   * Milliseconds since the epoch at which the agent first saw it as the primary; absent: it isn't one.
   */
  'primarySinceMs'?: (number);
  /**
   * An operator has stopped it.
   */
  'stopped'?: (boolean);
  /**
   * The primary's generation: a higher one replaces the others. Absent: 0.
   */
  'primaryGeneration'?: (number);
  /**
   * It is drained, because it reaches no primary while other instances do. `warning` says which.
   */
  'cutOff'?: (boolean);
  /**
   * Why it must restart to use the host's updates: `libssl.so.3 was updated`; absent: it needn't.
   */
  'restartReason'?: (string);
  /**
   * A reload does that too.
   */
  'reloadSuffices'?: (boolean);
  '_exit'?: "exit";
  '_outerDrainMs'?: "outerDrainMs";
  '_warning'?: "warning";
  '_primarySinceMs'?: "primarySinceMs";
  '_stopped'?: "stopped";
  '_primaryGeneration'?: "primaryGeneration";
  '_cutOff'?: "cutOff";
  '_restartReason'?: "restartReason";
  '_reloadSuffices'?: "reloadSuffices";
}

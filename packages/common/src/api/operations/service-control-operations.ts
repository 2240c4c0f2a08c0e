import type { MaintenanceRunView } from '../views/maintenance-views.js';
import type {
  ActionRunView,
  NodeLeftoversView,
  ServiceCommand,
  ServiceFileView,
} from '../views/service-control-views.js';
import type { Name, NodeNames } from './inputs.js';
import type { StreamRequest, StreamResponse } from './streams.js';

/** Everyday work with a service that needs no new revision. */
export interface ServiceControlOperations {
  /** Follow it with `maintenance.get`. It waits for rollouts and other maintenance of related services. */
  'service.control': {
    input: {
      name: Name;
      command: ServiceCommand;
      /** Default: all that run it. @minItems 1 */
      nodes?: NodeNames;
    };
    output: MaintenanceRunView;
  };
  /** Responds when the action has ended. If it fails, the error's hint has the end of its output. */
  'service.run': {
    input: {
      name: Name;
      action: Name;
      /** Default: one that suits the action. */
      node?: Name;
      /** By name. Flags are `true` or `false`. @maxProperties 20 */
      parameters?: Readonly<Record<string, string>>;
      /** The content of the action's file. @contentEncoding base64 */
      file?: string;
      /** Accept what the action's `confirm` says. @default false */
      confirmed?: boolean;
      /**
       * Required for an action with `input` or `output`. The response then comes at its start, and `service.stream`
       * continues it. @default false
       */
      stream?: boolean;
    };
    output: ActionRunView;
  };
  /**
   * Call it until `result` comes. Each call waits up to 10 s for progress, and can be repeated. An action that gets no
   * call for a minute is terminated. It fails like `service.run`.
   */
  'service.stream': {
    input: StreamRequest & {
      name: Name;
      action: Name;
      node: Name;
      /** From `service.run`. @maxLength 100 */
      stream: string;
    };
    output: StreamResponse & {
      /** The action has ended, and the caller has all its output. */
      result?: ActionRunView;
    };
  };
  'service.files': {
    input: {
      name: Name;
      /** Default: one that runs it. */
      node?: Name;
    };
    output: { node: string; files: readonly ServiceFileView[] };
  };
  /** Leaves out nodes that have nothing. Refused during a rollout, and if the spec has the service on one of the nodes. */
  'service.leftovers': {
    input: {
      name: Name;
      /** Default: all. @minItems 1 */
      nodes?: NodeNames;
    };
    output: { nodes: readonly NodeLeftoversView[] };
  };
  /** Deletes nothing unless the node would still list all of them as not kept. */
  'service.purge': {
    input: {
      name: Name;
      node: Name;
      /** Names from `service.leftovers`. @minItems 1 @maxItems 1000 */
      leftovers: readonly string[];
    };
    output: { deleted: readonly string[] };
  };
}

import type { PinnedImages } from '../../artifacts/images/image.js';
import type { AdapterName } from '../adapters/adapters.js';
import type { ActionDefinition } from '../blueprint/action.js';
import type {
  DrainDefinition,
  FollowDefinition,
  HealthCheck,
  LogSource,
  MetricSource,
  PortDefinition,
  ProcessDefinition,
  Quorum,
  ReplacedDefinition,
  ReportDefinition,
  TaskRunner,
} from '../blueprint/blueprint.js';
import type { Step } from '../blueprint/step.js';
import type { BlueprintKind } from '../kinds/blueprint-kinds.js';
import type { RequestHeaders } from '../routing/forwarding.js';
import type { LogPolicy } from '../spec/log-policy.js';
import type { NodeSelector, Params, TaskSpec } from '../spec/spec.js';

/** A secret in a service's parameters: its path in `params`, its name and version. */
export interface ManifestSecret {
  readonly path: readonly (string | number)[];
  readonly name: string;
  readonly version: string;
}

/** A service's `logs`, with the versions of the secrets in it. */
export interface ManifestLogPolicy extends LogPolicy {
  readonly secrets: readonly ManifestSecret[];
}

/** A certificate in a service's parameters. It has no version, because a renewal isn't a new revision. */
export interface ManifestCertificate {
  /** Its path in `params`. */
  readonly path: readonly (string | number)[];
  readonly name: string;
}

/** A set of signing keys in a service's parameters. Like a certificate, it has no version. */
export interface ManifestSigningKey extends ManifestCertificate {
  /** The service gets no private keys. */
  readonly isPublic: boolean;
}

/** A text in a service's parameters that is joined from a list of parts. */
export interface ManifestJoin {
  /** Its path in `params`. The list is below it, at the key `encoding`. */
  readonly path: readonly (string | number)[];
  /** How the secrets among the parts are encoded. */
  readonly encoding: 'text' | 'url' | 'json';
}

/** The address of another service in a service's parameters. The agent chooses the node. */
export interface ManifestAddress {
  /** Its path in `params`. */
  readonly path: readonly (string | number)[];
  readonly service: string;
  /** Where that service should run. */
  readonly nodes: NodeSelector;
  /** Absent: only the host is wanted. */
  readonly port?: number;
  /** Only the service's primary will do. */
  readonly primary?: true;
  /** In place of `primary`: the address is that of a local proxy. `bridged`: for a container with its own network. */
  readonly proxy?: ProxyTarget & {
    readonly bridged?: true;
    readonly tls?: ProxyTls;
  };
}

/** The clients of a local proxy send plain text, and the proxy encrypts. */
export interface ProxyTls {
  /** The name that the server's certificate must have. The cluster's CA must have issued it. */
  readonly serverName: string;
  /** The server expects TLS from the first byte, as Redis does. Absent: it is PostgreSQL, which must agree first. */
  readonly isDirect?: true;
}

/** The port of a service, and where each of its nodes answers over HTTP whether it is the primary. */
export interface ProxyTarget {
  readonly port: number;
  readonly checkPort: number;
  readonly checkPath: string;
}

/** How a local proxy reaches a service that it balances. */
export interface CallOptions {
  /** Default: the service's main port. */
  readonly port?: number;
  /** `http` includes gRPC and WebSockets. Default: the first bytes of each connection decide. */
  readonly protocol?: 'http' | 'tcp';
  /** The caller sends plain text, and the proxy connects with TLS. `ca`: `system` (default), `cluster` or a path. */
  readonly tls?: { readonly serverName: string; readonly ca?: string };
  /** Replaces the Host header. Default: `tls.serverName`, or what the caller sent. */
  readonly hostHeader?: string;
  /** Calls stay in the caller's site while enough instances serve there. Default false. */
  readonly preferSite?: boolean;
}

/** A service that another one calls through its local proxy. It names no nodes, so scaling changes no caller. */
export interface ManifestCall extends CallOptions {
  /** Its path in `params`. */
  readonly path: readonly (string | number)[];
  readonly service: string;
  readonly port: number;
  /** The reference sets `port`, so the link has an address of its own. */
  readonly isPortSet?: true;
  /** The service is known to speak HTTP on that port, so the proxy waits for a client that is silent at first. */
  readonly speaksHttp?: true;
  /** Only the proxy's host is wanted. */
  readonly hostOnly?: true;
  /** For a container with its own network. */
  readonly bridged?: true;
}

/** A task of a service, with its defaults. */
export interface ManifestTask
  extends Pick<TaskSpec, 'command' | 'arguments' | 'input' | 'schedule' | 'trial'>,
    Required<Pick<TaskSpec, 'timeZone' | 'nodes' | 'oldVersionWorks'>> {
  readonly name: string;
  readonly timeoutMs: number;
  /** A digest of the service's version, the same on all nodes. Absent: it doesn't run before rollouts. */
  readonly version?: string;
  /** It is a task of the service that this one extends. `mayRun`: otherwise this node only waits for its result. */
  readonly owner?: { readonly service: string; readonly mayRun: boolean };
}

/** A service on one node: the blueprint's parts and the node's parameters, with unrendered templates. */
export interface ManifestService {
  readonly name: string;
  /** Of itself and of the services that it refers to, if they were renamed. Read it with `originalNameIn`. Absent: none. */
  readonly originalNames?: Readonly<Record<string, string>>;
  /** Only in an agent's state: it has its new name, but the rest of that change isn't applied yet. */
  readonly isBeingRenamed?: true;
  readonly blueprint: string;
  readonly blueprintVersion: string;
  /** Absent if it follows from the blueprint's name. Read it with `kindOfService`. */
  readonly kind?: BlueprintKind;
  /** All parameters of the blueprint, including defaults. */
  readonly params: Params;
  /** Present if the node must compile `params.compiled`, after it has filled in the references. */
  readonly adapter?: AdapterName;
  /**
   * The secrets in `params` (`{ secret: NAME }`); absent if there are none. Their values are sent encrypted,
   * separately from the manifest.
   */
  readonly secrets?: readonly ManifestSecret[];
  /** The certificates in `params` (`{ certificate: NAME }`); absent if there are none. */
  readonly certificates?: readonly ManifestCertificate[];
  /** The signing keys in `params` (`{ signingKey: NAME }`); absent if there are none. */
  readonly signingKeys?: readonly ManifestSigningKey[];
  /** Absent if there are none. */
  readonly joins?: readonly ManifestJoin[];
  /** Absent if there are none. */
  readonly addresses?: readonly ManifestAddress[];
  /** Absent if there are none. */
  readonly calls?: readonly ManifestCall[];
  /** Those of its `needs` that lead to a primary through a local port, if they run on its node. Only with `drain.checksNeeds`. */
  readonly tunnels?: readonly string[];
  /** The images of its container on any node. Absent without a container, and on a standalone host. */
  readonly images?: PinnedImages;
  /** See `Blueprint.publishes`. */
  readonly publishes?: string;
  /** Nodes that run load balancers for this service; absent if its templates don't use `proxies`. */
  readonly proxies?: readonly NodeSelector[];
  /** See `FollowDefinition.ports`. Absent: all of its pools keep their ports. */
  readonly mainPorts?: Readonly<Record<string, number>>;
  /** Other services refer to it. Only set without `proxies`, and on nodes whose services may not fit into the tags. */
  readonly pooled?: true;
  /** The names of all nodes of the service, sorted; absent if its blueprint has no `peers`. */
  readonly peers?: readonly string[];
  /** Absent if its blueprint names none; see `quorumOf`. */
  readonly quorum?: Quorum;
  /** The peers that only vote; absent: none. */
  readonly voters?: readonly string[];
  /** What its parameters allow for long steps, starts and stops, besides a node's deadline. Absent: nothing. */
  readonly extraTimeMs?: number;
  readonly variables: Readonly<Record<string, string>>;
  /** In order, with template files inlined as `TemplateSource`. */
  readonly steps: readonly Step[];
  readonly process: ProcessDefinition;
  /** Absent: not known. */
  readonly ports?: readonly PortDefinition[];
  /** Absent: not known. */
  readonly replaces?: readonly ReplacedDefinition[];
  /** Absent: nothing. */
  readonly follows?: FollowDefinition;
  readonly health: HealthCheck | null;
  /** The headers that its load balancers send, for each of their names. Only with `health.host`. */
  readonly forwarded?: readonly RequestHeaders[];
  /** Absent: the service isn't drained. */
  readonly drain?: DrainDefinition;
  readonly metrics: readonly MetricSource[];
  readonly logs: readonly LogSource[];
  /** Absent: all lines go to the controller. It isn't rendered, so changing it leaves the service alone. */
  readonly logPolicy?: ManifestLogPolicy;
  /** Absent: none. */
  readonly reports?: readonly ReportDefinition[];
  /** Absent: none. */
  readonly actions?: readonly ActionDefinition[];
  /** Absent: none. */
  readonly tasks?: readonly ManifestTask[];
  /** Absent without tasks, and for a container. */
  readonly taskRunner?: TaskRunner;
  /** Absent: drift is only reported. Manifests from before this key keep their content hash. */
  readonly drift?: 'repair';
}

/** The desired state of one node at one revision. The controller signs it, the agent applies it. */
export interface Manifest {
  readonly format: 1;
  readonly clusterId: string;
  readonly node: string;
  readonly revision: number;
  /** In the order in which they are applied. */
  readonly services: readonly ManifestService[];
}

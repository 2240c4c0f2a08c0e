import type { AdapterName } from '../adapters/adapters.js';
import type { BlueprintKind } from '../kinds/blueprint-kinds.js';
import type { Duration } from '../spec/spec.js';
import type { ActionDefinition } from './action.js';
import type { Step, TemplateSource } from './step.js';

/**
 * A parameter of a blueprint: a JSON Schema (a subset of draft 2020-12: type, enum, minimum, maximum,
 * pattern, items, properties) with a description and a default. Without a default, the parameter is required.
 */
export interface ParameterSchema {
  readonly type: 'string' | 'integer' | 'number' | 'boolean' | 'array' | 'object';
  readonly description: string;
  readonly default?: unknown;
  /** The value is secret: a change that adds it as plain text is refused. Default: false. */
  readonly secret?: boolean;
  /**
   * `service`: the value is the name of a service in the spec that receives requests. `call`: it is short for
   * `{ address: VALUE, via: proxy }`. `certificate`: forms offer the stored certificates. Also allowed in schemas of
   * items and properties.
   */
  readonly refersTo?: 'service' | 'call' | 'certificate';
  /**
   * The value is a URL. If this other parameter has its host as a key, with `{ service, port, ca }`, it becomes the URL of
   * a local proxy to that service. Also allowed in schemas of items and properties.
   */
  readonly mappedBy?: string;
  /** Forms show it from the start. Default: the first five are basic, unless another one has this keyword. */
  readonly basic?: boolean;
  /**
   * The sibling that lists the host names which a certificate in this place must cover. Also allowed in
   * schemas of properties.
   */
  readonly certificateFor?: string;
  /** With `certificateFor`: the parameter whose certificate is used if this place isn't set. */
  readonly fallback?: string;
  /** The value is a key of this other parameter, so forms offer those. Also allowed in schemas of properties. */
  readonly keyOf?: string;
  /** A noun such as `rule`. Until it is set, forms show it only under "Add a rule". Also for properties. */
  readonly group?: string;
  /** Another name by which specs can set the parameter. Templates see only the present name. */
  readonly formerName?: string;
  /** Only for the parameter `upload`: `shoal deploy` sets it, and removes these other sources. */
  readonly insteadOf?: readonly string[];
  readonly [keyword: string]: unknown;
}

type Scalar = string | number | boolean;

/**
 * A container that podman runs as a systemd unit: `ContainerSettings` before rendering. A template in place of
 * anything but a text renders to JSON.
 */
export interface ContainerDefinition {
  /** Template for the image's name. It can only use `params`, because the controller renders it too. */
  readonly image: string;
  /** Template for `RegistryAccess` as JSON. It can only use `params`. */
  readonly registry?: string;
  readonly entrypoint?: string | readonly string[];
  readonly command?: string | readonly string[];
  readonly environment?: string | Readonly<Record<string, Scalar>>;
  readonly secrets?: string | Readonly<Record<string, string>>;
  readonly files?: string | Readonly<Record<string, string>>;
  readonly volumes?: string | readonly (string | Readonly<Record<string, Scalar>>)[];
  readonly network?: string;
  readonly hostname?: string;
  readonly ports?: string | readonly (string | Readonly<Record<string, Scalar>>)[];
  readonly user?: string;
  readonly workingDirectory?: string;
  readonly memory?: string;
  readonly cpus?: string | number;
  readonly pids?: string | number;
  readonly readOnly?: string | boolean;
  readonly healthCommand?: string | readonly string[];
  readonly startTimeout?: string;
  readonly reloadSignal?: string;
  readonly startCheck?: string | readonly string[];
  readonly reloadCheck?: string | readonly string[];
  readonly stopSignal?: string;
  readonly stopTimeout?: string;
}

/** How a service's process runs: `unit` or `container` with systemd, `command` with the process supervisor. */
export interface ProcessDefinition {
  readonly container?: ContainerDefinition;
  readonly unit?: string;
  /** Each word is a template. The process must stay in the foreground. */
  readonly command?: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  /**
   * The signal that makes the process reload its configuration. By default, a reload restarts the process.
   */
  readonly reloadSignal?: 'SIGHUP' | 'SIGUSR1' | 'SIGUSR2';
  /** Signal for a graceful stop. Default `SIGTERM`. */
  readonly stopSignal?: 'SIGTERM' | 'SIGQUIT' | 'SIGINT';
  /** The time until SIGKILL. Default: `30s`. */
  readonly stopTimeout?: Duration;
}

/** A service is healthy if GET `url` returns 2xx or 3xx. */
export interface HealthCheck {
  /** Template. */
  readonly url: string;
  /**
   * Templates. After a change, each of these URLs must also return 2xx or 3xx. They aren't used at other
   * times.
   */
  readonly probes?: readonly string[];
  /** Template: the Host header. With this key, the check asks like the service's load balancers; if empty, with their names. */
  readonly host?: string;
  /** Template. A URL that only returns 2xx or 3xx on the primary. `{ address: SERVICE }` leads to that node. */
  readonly primary?: string;
  /** Template. A systemd unit of the type `oneshot` that must also succeed. With one, `url` may render to nothing. */
  readonly unit?: string;
  /** Default `2s`. */
  readonly interval?: Duration;
  /** Default `2s`. */
  readonly timeout?: Duration;
  /** How long the service must be healthy to pass a gate. Default: `2s`. */
  readonly healthyFor?: Duration;
  /**
   * After a reload, enough good requests end `healthyFor` early. Only for services whose old workers stop answering at
   * once, and whose log is written within 10 ms. Default: false.
   */
  readonly provedByTraffic?: boolean;
  /** The gate fails if the service isn't healthy within this time. Default: `30s`. */
  readonly deadline?: Duration;
}

/**
 * The service is removed from load balancers before it is disrupted: the node announces that it is draining,
 * waits until no requests arrive or are open, changes the service, and returns once it is healthy.
 */
export interface DrainDefinition {
  /** When to drain: before a restart of the process (`restart`, default), or before any change (`change`). */
  readonly on?: 'restart' | 'change';
  /**
   * The service is drained after this time without requests. Default: `1s`. Without a log source with
   * `traffic`, only `settle` is used.
   */
  readonly quiet?: Duration;
  /** Id of the first step that can disturb the running process. Default: the first step. */
  readonly from?: string;
  /** Minimum wait, unless all load balancers confirm the drain. Default: `3s`. */
  readonly settle?: Duration;
  /** Minimum wait if they do. Default: `settle` if that is set, otherwise `0s`. */
  readonly minimum?: Duration;
  /** How long streams and WebSockets may continue; can be a parameter. Default: `10s`. */
  readonly grace?: Duration;
  /**
   * Maximum wait. After that, the change continues, unless a load balancer still uses the node. Default: `30s` for new requests to stop, then the load
   * balancers' `readTimeout` plus `30s` for open ones.
   */
  readonly timeout?: Duration;
  /**
   * Templates. Runs before the drain, to pass this node's work to others. If it fails, so does the change. The
   * variable SHOAL_CHANGE is `restart` or `removal`.
   */
  readonly handOver?: readonly string[];
  /**
   * Template. Another service of the node, to which this one brings clients. `handOver` also runs before that
   * one is restarted or removed.
   */
  readonly guards?: string;
  /** The node also drains the service while it alone reaches no primary through a Redis in its `needs`. Default: false. */
  readonly checksNeeds?: boolean;
  /**
   * Templates. A unit that runs a second copy on `port` (0: none). While the only instance restarts, the copy gets the
   * requests for the port `replaces`.
   */
  readonly surge?: { readonly unit: string; readonly port: string; readonly replaces: string };
}

/**
 * The nodes of a service share state, as those of a database do. The spec must name them, templates get their
 * names, and rollouts change them one at a time.
 */
export interface PeersDefinition {
  /** The numbers of nodes that are allowed. Default: any. */
  readonly counts?: readonly number[];
  /** Default: `majority` with `health.primary`, otherwise none. */
  readonly quorum?: Quorum;
  /** Parameters that can't be changed while the service runs. Default: none. */
  readonly immutable?: readonly string[];
  /** The parameter with the certificate by which the nodes recognize each other. Default: none. */
  readonly certificate?: string;
  /** The parameter that lists the nodes which count for the quorum, but hold no data. Default: none. */
  readonly voters?: string;
}

/** How many of its nodes a service needs: more than half, or at least half. */
export type Quorum = 'majority' | 'half';

/** A port that the service listens on. Nothing else on the host can use it. */
export interface PortDefinition {
  /** For messages: `http`, `admin`, ... */
  readonly name: string;
  /** Template for one port per line. Empty lines and 0 are ignored. */
  readonly port: number | string;
  /** Template for an IP address. If missing or empty: all addresses. */
  readonly address?: string;
  /** Default `tcp`. */
  readonly protocol?: 'tcp' | 'udp';
  readonly when?: string;
}

/** Files that a program may use on a host before Shoal manages it, and no longer uses afterwards. */
export interface ReplacedDefinition {
  /** Template for a file, a folder, or several files with a `*` in the last part. */
  readonly path: string;
  /** Template for a sentence that explains how to keep the files. */
  readonly keep?: string;
  readonly when?: string;
}

/**
 * Things that the program reads only when it starts or reloads, and that can change at any time. A change
 * reloads the program.
 */
export interface FollowDefinition {
  /** Template for paths of files or folders, one per line, such as certificates that are renewed in place. */
  readonly files?: string;
  /** Template for host names whose addresses the program looks up, one per line. */
  readonly hosts?: string;
  /** Its templates use each member's `port`, so its pools can follow a service to another main port. Default false. */
  readonly ports?: boolean;
  /** Default `reload`. */
  readonly notify?: 'reload' | 'restart';
}

/** The fields of parsed log lines that describe requests. A line without `status` isn't a request. */
export interface TrafficFields {
  /** Field with the HTTP status; 500 to 599 are errors. */
  readonly status: string;
  /** Field with the response time in seconds. Other values than numbers are ignored. */
  readonly seconds?: string;
  /** Field whose value is `limit` for requests that were refused because of the lease's limit. */
  readonly refused?: string;
  /** Field with the requested path. Default: `path`. */
  readonly path?: string;
  /**
   * Field with the address (host:port) of the server behind this service that answered. It may list several,
   * as nginx does if it tried more than one. Default: `upstream`.
   */
  readonly backend?: string;
  /** Field with that server's HTTP status, or a list of them. Default: `upstreamStatus`. */
  readonly backendStatus?: string;
  /** Field with the client's IP address. Default: `client`. */
  readonly client?: string;
}

/** A source of the service's own metrics. */
export interface MetricSource {
  /**
   * nginx's stub_status page, the Prometheus text format, KrakenD's `/__stats`, or HAProxy's statistics as CSV.
   */
  readonly type: 'nginx-stub-status' | 'prometheus' | 'krakend' | 'haproxy';
  /** Template. */
  readonly url: string;
  readonly when?: string;
}

/** A chart on the service's page. */
export interface ChartDefinition {
  readonly title: string;
  /** The name of one of the service's own metrics. A counter (`_total`) is shown per second. */
  readonly metric: string;
  /** `bytes`, `seconds`, `ratio` (0 to 1), or what is counted, such as `connections`. */
  readonly unit: string;
}

/** A source of log lines. Exactly one of `file`, `unit`, `stdout` and `container` is set. */
export interface LogSource {
  /** The name in `shoal logs`: `access`, `error`, ... */
  readonly source: string;
  /** Template; path of a file to tail. */
  readonly file?: string;
  /** The agent keeps `file` and its rotated copies within `logFiles.maxBytes`. */
  readonly bounded?: boolean;
  /** Template; the pid file of a process that reopens `file` on SIGUSR1. A bounded file is then rotated, not trimmed. */
  readonly reopenedBy?: string;
  /** Template; systemd unit whose journal is read. */
  readonly unit?: string;
  /** The output of the process (process supervisor only). */
  readonly stdout?: boolean;
  /** An output of `process.container`. The values of `traffic` are then templates. */
  readonly container?: 'stdout' | 'stderr';
  /** How lines are parsed. Default: `plain`. */
  readonly parser?: 'plain' | 'json' | 'logfmt' | 'combined' | 'nginx-error' | 'krakend';
  /** Each line is a request that the service answered. */
  readonly traffic?: TrafficFields;
  /** Set by the agent: the lines are instead calls through its local proxy, to the service in their field `service`. */
  readonly isCalls?: true;
  readonly when?: string;
}

/** A table that a node makes on request, such as the lag of each replica. */
export interface ReportDefinition {
  readonly name: string;
  readonly description: string;
  /** Templates. It prints a JSON list of rows, and must change nothing. */
  readonly command: readonly string[];
  /** `each` (default): every node reports on itself. `one`: any node reports on all. */
  readonly from?: 'each' | 'one';
  /** Default `30s`. */
  readonly timeout?: Duration;
}

/** How the tasks of a service run. A container needs none. */
export interface TaskRunner {
  /** The parameters that make up the service's version. */
  readonly version: readonly string[];
  /** Id of the step that switches the service to a new version. Tasks are ready before it. */
  readonly before: string;
  /** Template for lines in the section `[Service]` of each task's unit. */
  readonly settings: string;
}

/**
 * The reusable definition of a service: `blueprint.yaml` and a `templates/` folder. It contains YAML and
 * templates, but no code.
 */
export interface Blueprint {
  readonly name: string;
  /** Semantic version. */
  readonly version: string;
  readonly description: string;
  /** What it is to other services. Absent in versions before Shoal 0.4. */
  readonly kind?: BlueprintKind;
  /** The licensed feature that a spec needs to start using this blueprint. Default: none. */
  readonly feature?: string;
  readonly parameters: Readonly<Record<string, ParameterSchema>>;
  /** Built-in code that checks the parameters, and compiles them to `params.compiled`. Default: none. */
  readonly adapter?: AdapterName;
  /**
   * A file in `templates/` that finds mistakes which the schemas can't express. It is rendered when a spec is
   * checked, and each line of its output is an error: `PATH: MESSAGE`.
   */
  readonly checks?: string | TemplateSource;
  /**
   * Templates that several steps can use by name. They are rendered before the steps, in the order of their
   * dependencies.
   */
  readonly variables?: Readonly<Record<string, string>>;
  readonly steps: readonly Step[];
  readonly process: ProcessDefinition;
  /** Default: its nodes are independent of each other. */
  readonly peers?: PeersDefinition;
  /** Default: not known. */
  readonly ports?: readonly PortDefinition[];
  /** Default: not known. */
  readonly replaces?: readonly ReplacedDefinition[];
  /** Default: nothing. */
  readonly follows?: FollowDefinition;
  /** Where the service serves its signing keys: a template for lines `PATH URL`. Default: nowhere. */
  readonly publishes?: string;
  /**
   * Template for the URLs or `host:port` that people open, one per line. The controller renders it for each node, with
   * only `params` and `host`. Default: from `ports`.
   */
  readonly addresses?: string;
  readonly health?: HealthCheck;
  readonly drain?: DrainDefinition;
  readonly metrics?: readonly MetricSource[];
  /** Default: the first metrics by name. */
  readonly charts?: readonly ChartDefinition[];
  readonly logs?: readonly LogSource[];
  readonly reports?: readonly ReportDefinition[];
  /** Default: none. */
  readonly actions?: readonly ActionDefinition[];
  /** Default: only a container can have tasks. */
  readonly tasks?: TaskRunner;
}

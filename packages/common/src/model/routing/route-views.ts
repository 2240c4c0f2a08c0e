import type { Integer } from '../../base/numbers.js';

/** A rule that a request meets. */
export interface TracedRule {
  /** Its key in the spec, such as `allow` or `login`. */
  readonly rule: string;
  /** For people: what it requires or does. It never has a password or the value of a header. */
  readonly text: string;
  /**
   * `depends`: on credentials, another server, or a client address that wasn't given. `applies`: it changes the
   * request or the answer.
   */
  readonly result: 'passes' | 'refuses' | 'depends' | 'applies';
  /** For `depends` and `refuses`: the status of a refusal. */
  readonly status?: Integer;
}

/** A backend that may get a request. */
export interface TracedBackend {
  /** Its name in `backends`, or the service's name for the parameters `service` and `paths`. */
  readonly name: string;
  /** Its share of a split, or 100. */
  readonly percent: Integer;
  /** For people: its service and port, or its servers. */
  readonly servers: string;
}

/** What a load balancer does with a request, provided that all rules that depend on something else let it pass. */
export interface RouteTrace {
  /** The name or wildcard that matches. Absent: none does, or the answer comes before that. */
  readonly virtualHost?: string;
  /** Absent: none matches, or the answer comes before that. */
  readonly route?: {
    /** Where it is in the parameters: `sites.0.routes.2`, `sites.0.login` or `paths.1`. */
    readonly at: string;
    readonly path: string;
    readonly exact: boolean;
    /** The names of the headers that it requires. */
    readonly headers: readonly string[];
  };
  /** In the order in which they are checked, up to the one that refuses. */
  readonly rules: readonly TracedRule[];
  /** The load balancer's own answer. Absent: a backend gets the request. */
  readonly answer?: { readonly status: Integer; readonly reason: string; readonly location?: string };
  /** Empty with `answer`. */
  readonly backends: readonly TracedBackend[];
  /** The path and query that the backend gets. Absent with `answer`. */
  readonly path?: string;
}

/** The result of `route.test` for one load balancer, on those of its nodes that agree. */
export interface TestedRoute extends RouteTrace {
  readonly service: string;
  /** `name@version`. */
  readonly blueprint: string;
  readonly nodes: readonly string[];
  /** Why the real answer may differ. */
  readonly notes: readonly string[];
}

/** A part of a virtual host whose answers a change is meant to alter. */
export interface IntendedChange {
  readonly service: string;
  readonly hosts: readonly string[];
  readonly path: string;
  /** Only the path itself, not those below it. */
  readonly exact: boolean;
  /** Paths below it to which this doesn't apply. */
  readonly except: readonly string[];
  /** The keys of access rules, and `maintenance`. */
  readonly added: readonly string[];
  readonly changed: readonly string[];
  readonly removed: readonly string[];
}

/** A rule that is in force for a route. */
export interface ListedRule {
  /** Its key in the spec. */
  readonly rule: string;
  /** As in `TracedRule`. */
  readonly text: string;
  /** It comes from the virtual host alone. */
  readonly isInherited: boolean;
}

/** A backend of a route. */
export interface ListedBackend extends TracedBackend {
  /** Absent: its servers are outside the cluster. */
  readonly service?: string;
}

/** Requests in the last minute. */
export interface RouteTraffic {
  readonly perSecond: number;
  /** Those that were answered with 5xx, or not at all. */
  readonly errorsPerSecond: number;
}

/** A virtual host, a TCP port, or one of their routes. */
export interface ListedRoute {
  /** Empty: all names that nothing else matches. For HTTP, those are the parameters `service` and `paths`. */
  readonly hosts: readonly string[];
  readonly protocol: 'http' | 'https' | 'tcp';
  readonly port: Integer;
  /** Absent: it is the virtual host itself, which gets the requests that match none of its routes. */
  readonly match?: {
    readonly path: string;
    readonly exact: boolean;
    readonly headers: Readonly<Record<string, string>>;
  };
  /** The name of a stored certificate; empty for a file or a text. Absent: TLS doesn't end here. */
  readonly certificate?: string;
  /** Empty: it redirects, or answers 404. */
  readonly backends: readonly ListedBackend[];
  readonly redirect?: string;
  readonly rewrite?: string;
  readonly rules: readonly ListedRule[];
  /** The spec doesn't have this route: it follows from `adminNetworks`. Absent: false. */
  readonly isImplied?: boolean;
  /** A virtual host includes its routes. Absent: unknown, as for TCP and for routes that require headers. */
  readonly traffic?: RouteTraffic;
}

/** The routes of a load balancer, on those of its nodes that agree. */
export interface RouteTable {
  readonly nodes: readonly string[];
  /** Each virtual host is followed by its routes, in the order in which they are matched. */
  readonly routes: readonly ListedRoute[];
  /** How many nodes have reported their traffic. At most 20 are asked. */
  readonly measuredNodes?: Integer;
  /** Requests that count for no route. A node tracks 200 paths, each from its first successful request. */
  readonly unassigned?: RouteTraffic;
}

/** The result of `route.list`. */
export interface RouteList {
  /** Empty: the service is no load balancer, or has no nodes. */
  readonly tables: readonly RouteTable[];
  /** Whether the version of its blueprint has virtual hosts. */
  readonly supportsHosts: boolean;
  /** Whether it has passwords and logins. */
  readonly supportsRules: boolean;
  /** The main port of each service that has one, for new backends. */
  readonly servicePorts: Readonly<Record<string, Integer>>;
  /** The services that a `login` can use. Absent: none. */
  readonly loginServices?: readonly string[];
}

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

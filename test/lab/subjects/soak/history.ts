// What a soak records. All times are milliseconds since the epoch.
import { blogReader } from './clients.js';

/** A request, as its client saw it. */
export interface Request {
  readonly client: string;
  /** The number of a write. */
  readonly order?: number;
  readonly sent: number;
  readonly ended: number;
  /** Absent: it succeeded. */
  readonly error?: string;
  /** The instance that answered. */
  readonly node?: string;
  readonly release?: string;
  readonly pid?: number;
  /** The PostgreSQL server that took a write. */
  readonly primary?: string;
}

/** One answer of `shoal status`. */
export interface StatusSample {
  readonly at: number;
  /** Empty: the status is clean. */
  readonly problems: readonly string[];
  /** The text of a service's notice that offers to undo a revision. */
  readonly blame?: string | undefined;
}

/**
 * What an action may cost. `none`: no request fails. `failover`: requests fail until other hosts have taken over.
 * `write-failover`: only writes do. `write-outage`: Shoal promises no writes while it lasts.
 */
export type Impact = 'none' | 'failover' | 'write-failover' | 'write-outage';

/** The time in which an action was in effect. */
export interface Span {
  readonly action: string;
  readonly target?: string;
  readonly hosts: readonly string[];
  readonly impact: Impact;
  readonly from: number;
  readonly to: number;
}

/** The records of one round. */
export interface History {
  /** In the order in which they ended. */
  readonly requests: readonly Request[];
  readonly statuses: readonly StatusSample[];
  readonly spans: readonly Span[];
}

/** The numbers of the writes that each store has. */
export type Stored = Readonly<Record<'database' | 'cache', readonly number[]>>;

/** A promise that was broken. */
export interface Finding {
  readonly check:
    | 'lost-write'
    | 'repeated-write'
    | 'failed-request'
    | 'not-resumed'
    | 'false-green'
    | 'false-blame'
    | 'false-drain'
    | 'not-isolated'
    | 'not-healed'
    | 'crash';
  readonly text: string;
}

export const applications = ['shop', 'blog'] as const;
export type Application = (typeof applications)[number];

/** The actions that roll out a change of each application. */
export const releaseActions: Readonly<Record<Application, readonly string[]>> = {
  shop: ['release', 'deploy', 'bad-release', 'git', 'secret', 'password', 'add-or-remove-host'],
  blog: ['blog'],
};

export function requestsTo(application: Application, requests: readonly Request[]): Request[] {
  return requests.filter(({ client }) => (client === blogReader) === (application === 'blog'));
}

/** Whether the host of that name runs a load balancer. The others that faults hit are data nodes. */
export const isBalancer = (host: string): boolean => host.startsWith('lb');

/** `13:05:59.120`, in UTC like the hosts' journals. */
export function timeOfDay(at: number): string {
  return new Date(at).toISOString().slice(11, 23);
}

import type { Integer, Timestamp } from '../../base/numbers.js';

/** A client that the spec doesn't connect to a service, and that has used one of its ports or tried to. */
export interface VisitorView {
  /** For people: `shop on web-1`, `10.0.0.7`. */
  readonly client: string;
  /** The service that it was. Empty: only its host is known. */
  readonly caller: string;
  /** The node that it came from. Empty: a host outside the cluster. */
  readonly node: string;
  /** It has a public address, and isn't a node. */
  readonly isInternet: boolean;
  /** For people: `port 5432`, `a local proxy`. */
  readonly port: string;
  /** `recorded`: it will be refused once the port closes. */
  readonly outcome: 'refused' | 'recorded';
  readonly lastAt: Timestamp;
  /** The line that would admit it, and where to write it. */
  readonly remedy: string;
}

/** Who may connect to one service, and who else has tried. */
export interface ServiceFirewallView {
  readonly service: string;
  /** `recording`: it was running before it had rules, so they refuse nobody yet. */
  readonly state: 'public' | 'closed' | 'recording';
  /** Anyone may connect to these. */
  readonly publicPorts: readonly Integer[];
  readonly closedPorts: readonly Integer[];
  /** The other services and the networks that may connect to closed ports. */
  readonly admits: readonly string[];
  /** While it records: how long that still takes, ms. Null: some of its nodes aren't recording. */
  readonly closesInMs: Integer | null;
  /** Refused connections from the internet since the agents started. An address counts once in each half minute. */
  readonly scans: Integer;
  /** The newest first. */
  readonly visitors: readonly VisitorView[];
}

/** The rules that follow from the spec. */
export interface FirewallView {
  readonly services: readonly ServiceFirewallView[];
  /** Why the rules aren't in force on some nodes, for people. */
  readonly problems: readonly string[];
}

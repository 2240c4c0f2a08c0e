import type { Base64, Integer, Timestamp } from '../../base/numbers.js';
import type { InboundPort } from '../../model/ports/inbound-ports.js';

/** What a finding is about. Stable, for programs. */
export type HostCheckTopic =
  | 'ssh'
  | 'system'
  | 'packages'
  | 'disk'
  | 'clock'
  | 'ports'
  | 'names'
  | 'tcp'
  | 'udp'
  | 'identity'
  | 'license';

/** One result of a host's check. Texts have no final full stop. */
export interface HostFinding {
  readonly topic: HostCheckTopic;
  /** `skipped`: it couldn't be checked. Only a `problem` prevents the installation. */
  readonly status: 'ok' | 'skipped' | 'warning' | 'problem';
  readonly text: string;
  /** What to do; null for `ok` and `skipped`. */
  readonly remedy: string | null;
}

/** What a host is, and which of Shoal's packages fits it. */
export interface HostSystemView {
  /** Such as `Debian 13`. */
  readonly name: string;
  /** Null: the host has neither apt nor dnf. */
  readonly format: 'deb' | 'rpm' | null;
  /** As Debian names it: `amd64`, `arm64`. */
  readonly architecture: string;
}

/** The check of one host before it is added. */
export interface HostCheckView {
  readonly name: string;
  readonly site: string;
  /** No finding is a problem. */
  readonly ready: boolean;
  /** It already is this node of this cluster. */
  readonly member: boolean;
  /** Null if the host couldn't be examined. */
  readonly system: HostSystemView | null;
  /** Where it reaches the controller, host:port; null: nowhere. */
  readonly controller: string | null;
  /** The IP address that it will announce; null: unknown. */
  readonly address: string | null;
  /** The host doesn't have `address` itself, so its agent needs `gossip.advertise`. Default false. */
  readonly behindNat?: boolean;
  /** Programs that run there and can be adopted: `nginx`, `haproxy`, `krakend`. */
  readonly adoptable: readonly string[];
  /** A topic without findings wasn't checked. */
  readonly findings: readonly HostFinding[];
}

/** A port that must be free on a new host. */
export interface NeededPortView {
  readonly protocol: 'tcp' | 'udp';
  readonly port: Integer;
  readonly address: string;
}

/** A member of the gossip with which new hosts test the network. */
export interface CheckPartnerView {
  /** A node's name, or `controller`. */
  readonly name: string;
  /** Null for the controller. */
  readonly site: string | null;
  /** Gossip address, host:port. */
  readonly address: string;
  /** A UDP packet that this member answers, in base64. It contains no key. */
  readonly ping: Base64;
}

/** What the cluster plans for a host with this name and location. */
export interface PlannedHostView {
  readonly name: string;
  /** The node that already has this name. Its address is empty if it never connected. */
  readonly node: { readonly site: string; readonly address: string; readonly connected: boolean } | null;
  readonly services: readonly {
    readonly name: string;
    /** The systemd units that the service manages, without `.service`. */
    readonly units: readonly string[];
    readonly ports: readonly NeededPortView[];
  }[];
  /** What its firewall must let in for the services of the active and the newest revision. */
  readonly inbound?: readonly InboundPort[];
  /** The limit of the license that it would exceed after the hosts before it have joined. */
  readonly exceeds: 'nodes' | 'sites' | null;
}

/** What the check of new hosts needs to know about the cluster. */
export interface HostRequirementsView {
  readonly clusterId: string;
  /** The controller's clock. */
  readonly now: Timestamp;
  /** The gRPC addresses of each controller, the preferred one first. The leader is first. */
  readonly controllers: readonly (readonly string[])[];
  /** The controller, and a few connected nodes of each location. */
  readonly partners: readonly CheckPartnerView[];
  /** The kinds of Shoal's packages. `missing`: the controller doesn't have this one. */
  readonly packages: readonly {
    readonly format: string;
    readonly architecture: string;
    readonly missing?: { readonly message: string; readonly hint: string };
  }[];
  /** Null: no limit. */
  readonly license: { readonly name: string; readonly nodes: Integer | null; readonly sites: Integer | null };
  /** In the order of the request. */
  readonly hosts: readonly PlannedHostView[];
}

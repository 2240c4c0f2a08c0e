import { isMapping } from '../../base/config/is-mapping.js';
import { overlaps, readNetwork } from '../../base/network.js';
import type { Integer, Timestamp } from '../../base/numbers.js';
import { jsonObject } from '../../base/text/json-object.js';
import type { PortRule } from './policy.js';

/** Someone whom the spec doesn't connect to a service, and who has used one of its ports or tried to. */
export interface Visitor {
  /** The service that has the port. */
  readonly service: string;
  /** The name of the port in its blueprint. `proxy`: one of its local proxies. `undeclared`: the blueprint doesn't know it. */
  readonly portName: string;
  readonly port: Integer;
  readonly protocol: 'tcp' | 'udp';
  /** The address of another host. Empty: it is `caller`. */
  readonly address: string;
  /** A service on the node that has seen it. Empty: it is `address`. */
  readonly caller: string;
  /** `recorded`: it will be refused once the port closes. `admitted`: the port is public, or admits its network. */
  readonly outcome: 'refused' | 'recorded' | 'admitted';
  /** The service admits that node, but the client used the floating address of another service. */
  readonly isElsewhere?: true;
  readonly lastAt: Timestamp;
}

/** A refusal is a problem for this long, ms. */
export const refusalMs = 3_600_000;

/** What an agent reports about its host's firewall. */
export interface FirewallState {
  /** Of the policy that it has last tried to load. Empty: it has none. */
  readonly digest: string;
  /** Why the rules aren't in force, for people. Empty: they are. */
  readonly problem: string;
  /** How long the rules of each service still have to record here, ms, rounded up to ten minutes. */
  readonly recording: Readonly<Record<string, number>>;
  /** By service: the TCP ports that other hosts could reach, although its blueprint doesn't declare them. */
  readonly undeclared: Readonly<Record<string, readonly number[]>>;
  /** The newest of each service. Scanners from the internet can't displace the others. */
  readonly visitors: readonly Visitor[];
  /** By service: how many addresses from the internet were refused, counted once in each half minute. */
  readonly scans: Readonly<Record<string, number>>;
}

/** Reads what a node has sent. Undefined if that is nothing, or something else: one node must not break the status. */
export function readFirewallState(json: string): FirewallState | undefined {
  const { digest, problem, recording, undeclared, visitors, scans } = jsonObject(json) ?? {};
  const areTexts = (...values: unknown[]) => values.every((value) => typeof value === 'string');
  const hasNumbers = (record: unknown) =>
    isMapping(record) && Object.values(record).every(Number.isSafeInteger);
  const isPort = (port: number) => Number.isInteger(port) && port > 0 && port < 65_536;
  const isVisitor = (one: unknown) =>
    isMapping(one) &&
    areTexts(one['address'], one['caller']) &&
    hasNumbers({ port: one['port'], at: one['lastAt'] });
  const isValid =
    areTexts(digest, problem) &&
    hasNumbers(recording) &&
    hasNumbers(scans) &&
    isMapping(undeclared) &&
    Object.values(undeclared).every((ports) => Array.isArray(ports) && ports.every(isPort)) &&
    Array.isArray(visitors) &&
    visitors.every(isVisitor);
  return isValid ? ({ digest, problem, recording, undeclared, visitors, scans } as FirewallState) : undefined;
}

/** Whether a rule admits a visitor. `hostsOf`: the addresses of the nodes of a service. */
export function admitsVisitor(
  rule: PortRule | undefined,
  { address, caller }: Pick<Visitor, 'address' | 'caller'>,
  hostsOf: (service: string) => readonly string[],
): boolean {
  if (rule === undefined || rule.services.includes(caller)) return true;
  const own = readNetwork(address);
  if (own === undefined) return false;
  const networks = rule.networks.flatMap((text) => readNetwork(text) ?? []);
  return (
    networks.some((one) => overlaps(one, own)) ||
    rule.services.some((name) => hostsOf(name).includes(address))
  );
}

/** Whether a policy's rules have recorded long enough on all these hosts, and none has seen an undeclared client. */
export function mayClose(service: string, states: readonly FirewallState[]): boolean {
  const isQuiet = ({ problem, recording, visitors }: FirewallState): boolean =>
    problem === '' &&
    recording[service] === 0 &&
    !visitors.some((one) => one.service === service && one.outcome === 'recorded');
  return states.length > 0 && states.every(isQuiet);
}

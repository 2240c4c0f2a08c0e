import { readNetwork } from '../../base/network.js';
import type { ServiceSpec } from '../spec/spec.js';
import type { AdmittedNetworks } from './policy.js';

const keywords = ['all', 'balancers', 'callers', 'balancers-and-callers'];

/** What `reachableFrom` and `publicPorts` say. */
export interface FirewallSettings {
  /** Whether its ports for clients are public. Undefined: the spec doesn't say. */
  readonly isWayIn: boolean | undefined;
  /** Its main ports admit only these links. Undefined: all. */
  readonly only: { readonly balancers: boolean; readonly callers: boolean } | undefined;
  /** Services that it admits by name. */
  readonly services: readonly string[];
  readonly networks: readonly AdmittedNetworks[];
  /** Undefined: the spec has no list of the only public ports. */
  readonly publicPorts: readonly number[] | undefined;
}

/** Anything that is neither a keyword nor a network counts as a service. `firewallMistakes` refuses unknown ones. */
export function firewallSettings({ reachableFrom, publicPorts }: ServiceSpec): FirewallSettings {
  const words = [reachableFrom ?? []].flat();
  const has = (word: string): boolean => words.includes(word) || words.includes('balancers-and-callers');
  const [balancers, callers] = [has('balancers'), has('callers')];
  const numbers = publicPorts?.filter((entry) => typeof entry === 'number');
  const limited = publicPorts?.filter((entry) => typeof entry !== 'number') ?? [];
  // Admitting a Prometheus to one port shouldn't close a load balancer.
  const listed = numbers?.length === 0 && limited.length > 0 ? undefined : numbers;
  const networks = [{ from: words }, ...limited].map((entry) => ({
    ...entry,
    from: entry.from.flatMap((text) => readNetwork(text)?.text ?? []),
  }));
  return {
    isWayIn: listed ? false : reachableFrom === undefined ? undefined : words.includes('all'),
    only: balancers || callers ? { balancers, callers } : undefined,
    services: words.filter((word) => !keywords.includes(word) && readNetwork(word) === undefined),
    networks: networks.filter(({ from }) => from.length > 0),
    publicPorts: listed,
  };
}

import { isMapping, normalHost } from '@shoal/common';
import { visitorSets } from './ruleset.js';

/** An element of one of the table's sets. */
export interface Sighting {
  /** Of another host: where it came from. Of a service on this host: where it went. */
  readonly address: string;
  readonly protocol: 'tcp' | 'udp';
  readonly port: number;
  /** The service's `Identity.mark`. Absent: it is another host. */
  readonly mark?: number;
}

/** What the table has in it. */
export interface TableContents {
  /** See `Ruleset.digest`. Empty: it has no rules. */
  readonly digest: string;
  readonly sightings: readonly Sighting[];
  /** The names of the sets that have elements. */
  readonly filled: readonly string[];
}

interface Listed {
  readonly set?: { readonly name: string; readonly elem?: readonly unknown[] };
  readonly rule?: { readonly chain: string; readonly comment?: string };
}

/** Reads the output of `nft --json --numeric-protocol list table` (libnftables-json(5)). */
export function parseTable(json: string): TableContents {
  const { nftables } = JSON.parse(json) as { nftables: readonly Listed[] };
  const sets = nftables.flatMap(({ set }) =>
    set?.elem && visitorSets.some((name) => set.name.startsWith(name)) ? set : [],
  );
  const sightings = sets
    .flatMap(({ elem = [] }) => elem)
    .flatMap((element): Sighting | [] => {
      if (!isMapping(element) || !Array.isArray(element['concat'])) return [];
      const [address, protocol, port, mark] = element['concat'];
      const seen = { address: normalHost(String(address)), port: Number(port) };
      return {
        ...seen,
        protocol: Number(protocol) === 17 ? 'udp' : 'tcp',
        ...(mark && { mark: Number(mark) }),
      };
    });
  const digest = nftables.find(({ rule }) => rule?.chain === 'prerouting')?.rule?.comment ?? '';
  return { digest, sightings, filled: sets.map(({ name }) => name) };
}

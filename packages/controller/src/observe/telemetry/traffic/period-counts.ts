import { getOrAdd } from '@shoal/common';
import type { LinkDivision } from '../storage.js';
import { type Counts, type ReadCounts, Tally } from './counts.js';
import { mergedLatencies } from './latency-sum.js';

/**
 * What a service's requests are divided by. `all`: not divided; the name is empty. Its calls aren't among them: they are
 * in the divisions of links by the called service, and in `backend` by instance.
 */
export type Dimension = 'all' | 'backend' | 'client' | 'consumer' | 'node' | 'route' | LinkDivision;

export const linkDivisions: readonly LinkDivision[] = ['call', 'connection'];

export function isLinkDivision(by: string | undefined): by is LinkDivision {
  return by === 'call' || by === 'connection';
}

/** Requests of one group, as stored. */
export type CountRow = readonly [
  service: string,
  by: Dimension,
  name: string,
  requests: number,
  errors: number,
  refused: number,
  latencies: string,
];

/** The rows of a period; `at`: its start, ms since the epoch. */
export type PeriodRows = readonly [at: number, rows: readonly CountRow[]];

/** Selects groups. */
export interface Selection {
  readonly by: Dimension;
  /** Default: all services. */
  readonly service?: string | undefined;
}

/** Receives the counts of a group. */
export type TakeCounts<Taken = ReadCounts> = (
  at: number,
  service: string,
  name: string,
  counts: Taken,
) => void;

/** The group of everything without a name of its own. */
export const otherName = 'other';
/** How many names a service has in each division. Nodes aren't limited, because each of them has joined. */
const maxNames = 200;
const maxServices = 1000;

/** Calls `take` for the selected rows. */
export function eachRow([at, rows]: PeriodRows, { by, service }: Selection, take: TakeCounts<Counts>): void {
  for (const [of, division, name, requests, errors, refused, latencies] of rows) {
    if (division !== by || (service !== undefined && service !== of)) continue;
    take(at, of, name, { requests, errors, refused, latencies });
  }
}

/** The requests of one period by service, division and name. */
export class PeriodCounts {
  readonly #services = new Map<string, Map<Dimension, Map<string, Tally>>>();

  add([service, by, name, requests, errors, refused, latencies]: CountRow): void {
    const names = this.#names(service, by);
    let tally = names.get(name);
    if (tally === undefined) {
      const place = by === 'node' ? name : placeFor(names, name, requests);
      tally = getOrAdd(names, place, () => new Tally());
    }
    tally.add({ requests, errors, refused, latencies });
  }

  #names(service: string, by: Dimension): Map<string, Tally> {
    const known = this.#services.has(service) || this.#services.size < maxServices ? service : otherName;
    const divisions = getOrAdd(this.#services, known, () => new Map<Dimension, Map<string, Tally>>());
    return getOrAdd(divisions, by, () => new Map<string, Tally>());
  }

  each(at: number, { by, service }: Selection, take: TakeCounts<Counts>): void {
    const services = service === undefined ? this.#services.keys() : [service];
    for (const of of services) {
      const names = this.#services.get(of)?.get(by);
      if (names !== undefined) for (const [name, tally] of names) take(at, of, name, tally);
    }
  }

  rows(): CountRow[] {
    const rows: CountRow[] = [];
    for (const [service, divisions] of this.#services) {
      for (const [by, names] of divisions) {
        for (const [name, { requests, errors, refused, latencies }] of names)
          rows.push([service, by, name, requests, errors, refused, mergedLatencies(latencies)]);
      }
    }
    return rows;
  }
}

/**
 * The name under which requests of a new name are counted. If all places are taken, the name with the fewest requests gives
 * way to one with more.
 */
function placeFor(names: Map<string, Tally>, name: string, requests: number): string {
  if (names.size < maxNames) return name;
  let least: [string, Tally] | undefined;
  for (const entry of names) {
    if (entry[0] !== otherName && (least === undefined || entry[1].requests < least[1].requests))
      least = entry;
  }
  if (least === undefined || least[1].requests >= requests) return otherName;
  names.delete(least[0]);
  getOrAdd(names, otherName, () => new Tally()).add(least[1]);
  return name;
}

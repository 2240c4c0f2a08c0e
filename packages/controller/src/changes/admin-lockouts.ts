import { setTimeout } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import {
  type AdminEntrance,
  adminAccessOf,
  adminEntrances,
  adminNetworksWords,
  allowListOf,
  hostName,
  type Loss,
  limitsAdmins,
  listed,
  siteFor,
  withinNetworksFilter,
} from '@shoal/common';
import type { Nodes } from '../fleet/nodes/nodes.js';
import type { FoundLines, LogQuery } from '../observe/telemetry/storage.js';
import type { RevisionContent } from '../records/manifests/manifests.js';
import { namedAsIn } from '../records/manifests/renamed-content.js';

const days = 30;
/** Commits wait for the search. */
const searchMs = 5000;
/** Each round asks for other clients than those that are known. */
const mostRounds = 5;

/** These only succeed with a password or a token. Scanners also get the console's page. */
const paths = ['/admin/realms', '/realms/master/protocol/openid-connect/token'];

export interface AdminLockoutsDeps {
  readonly logs: { search(query: LogQuery): Promise<FoundLines> };
  readonly nodes: Pick<Nodes, 'addressedPlaces'>;
  readonly now: () => number;
}

/** Finds the administrators whom a change of `adminNetworks` would lock out, in the load balancers' access logs. */
export class AdminLockouts {
  readonly #deps: AdminLockoutsDeps;

  constructor(deps: AdminLockoutsDeps) {
    this.#deps = deps;
  }

  /** The first limit of a running service always counts, because logs can have gaps. */
  async losses(running: RevisionContent, next: RevisionContent): Promise<Loss[]> {
    const losses: Loss[] = [];
    for (const access of adminAccessOf(next)) {
      const { service, networks } = access;
      const before = namedAsIn(running, next.spec);
      const old = adminAccessOf(before).find((one) => one.service === service);
      if (networks === undefined || old === undefined) continue;
      const entrances = adminEntrances(old, before);
      const isFirst = !entrances.some(limitsAdmins);
      if (entrances.length === 0 || (!isFirst && isDeepStrictEqual(old.networks, networks))) continue;
      if (!adminEntrances(access, next).some(limitsAdmins)) continue;
      const clients = await this.#clients(entrances, before);
      const [kept, stillKept] = [
        isFirst ? clients : this.#within(old.networks, clients),
        this.#within(networks, clients),
      ];
      const lost = kept?.filter((one) => !stillKept?.includes(one));
      if (!isFirst && lost?.length === 0) continue;
      const limit = `It limits the admin console and the realm master of ${service} to ${adminNetworksWords(networks)}.`;
      losses.push({
        kind: 'lockout',
        service,
        text: `${limit} ${evidence(service, networks, lost, stillKept)}`,
      });
    }
    return losses;
  }

  #within(networks: readonly string[] = [], clients: string[] | undefined): string[] | undefined {
    const nodes = networks.includes('nodes') ? this.#deps.nodes.addressedPlaces() : [];
    const allowed = [...allowListOf(networks), ...nodes.flatMap(({ address }) => address ?? [])];
    return clients && withinNetworksFilter(clients, allowed);
  }

  /** Undefined: the logs can't be searched now. */
  async #clients(
    entrances: readonly AdminEntrance[],
    { spec }: RevisionContent,
  ): Promise<string[] | undefined> {
    const stop = new AbortController();
    const search = async (): Promise<string[]> => {
      const found = new Set<string>();
      for (const [service, own] of Map.groupBy(entrances, ({ balancer }) => balancer)) {
        const { originalName } = spec.services[service] ?? {};
        const since = this.#deps.now() - days * 86_400_000;
        const query = {
          service,
          ...(originalName && { originalName }),
          source: 'access',
          since,
          limit: 2000,
        };
        const sites = own.map(({ site }) => site);
        for (const path of paths)
          for (const client of await this.#search(query, path, sites, stop.signal)) found.add(client);
      }
      return [...found];
    };
    const late = setTimeout(searchMs, undefined, { signal: stop.signal });
    return Promise.race([search(), late])
      .catch(() => undefined)
      .finally(() => stop.abort());
  }

  /** One busy script would otherwise hide all other clients. */
  async #search(
    query: LogQuery,
    path: string,
    sites: readonly AdminEntrance['site'][],
    signal: AbortSignal,
  ): Promise<Set<string>> {
    const [found, skipped] = [new Set<string>(), new Set<string>()];
    for (let round = 0; round < mostRounds; round++) {
      signal.throwIfAborted();
      const { lines } = await this.#deps.logs.search({
        ...query,
        // By its words, because HAProxy escapes the slashes in its lines.
        search: [`${path.replaceAll('/', ' ').trim()} status=2*`, ...skipped].join(' '),
      });
      const conditions = lines
        .toReversed()
        .flatMap(({ fields: { client = '', host = '', path: sent = '' } }) => {
          // For HTTP/2, HAProxy logs the whole URL.
          if (!URL.parse(sent, 'http://any')?.pathname.startsWith(path)) return [];
          if (siteFor(sites, hostName(host)) === undefined) return `host!="${host.replace(/["\\]/g, '')}"`;
          found.add(client);
          return `client!="${client}"`;
        });
      if (lines.length < (query.limit ?? 0)) break;
      const busiest = [...Map.groupBy(conditions, (one) => one)].sort((a, b) => b[1].length - a[1].length);
      for (const [condition] of busiest.slice(0, 3)) skipped.add(condition);
    }
    return found;
  }
}

function evidence(
  service: string,
  networks: readonly string[],
  lost?: readonly string[],
  kept: readonly string[] = [],
): string {
  const parameter = `services.${service}.params.adminNetworks`;
  const remedy = `If admins come from elsewhere, add their networks to ${parameter}.`;
  if (lost === undefined) return `The access logs can't be searched now. ${remedy}`;
  const others = kept.length === 0 ? '' : ` Those from ${listed(kept, 10)} keep their access.`;
  if (lost.length === 0)
    return `The access logs of the last ${days} days show no admin whom that locks out.${others} ${remedy}`;
  const list = [...networks, ...lost.slice(0, 10).map((one) => (one.includes(':') ? `"${one}"` : one))];
  return `That locks out admins who came from ${listed(lost, 10)} in the last ${days} days.${others} To keep them, set ${parameter} to [${list.join(', ')}].`;
}

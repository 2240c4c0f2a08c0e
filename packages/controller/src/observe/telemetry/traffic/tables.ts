import { callName, type OperationInput, type Scope, scopeListHas, sha256 } from '@shoal/common';
import { type CountRow, isLinkDivision, linkDivisions, type Selection } from './period-counts.js';
import type { ReceivedTraffic } from './traffic-intake.js';

/** The table of a site. Site names can contain any character, but tables are directories. */
function siteTable(site: string): string {
  return `site-${sha256(site).slice(0, 16)}`;
}

/** Rows that are counted in a table. */
export interface TableRows {
  readonly table: string;
  readonly rows: readonly CountRow[];
}

/**
 * The tables in which the cluster's archive counts a node's requests: one for each division and one for each site.
 * So a query reads only what it needs. The table `node` has all requests by node.
 */
export function clusterTables(
  { node, site }: Pick<ReceivedTraffic, 'node' | 'site'>,
  rows: readonly CountRow[],
): TableRows[] {
  const of = (by: string): TableRows => ({ table: by, rows: rows.filter((row) => row[1] === by) });
  const byNode = of('all').rows.map(
    ([service, , , ...counts]): CountRow => [service, 'node', node, ...counts],
  );
  return [
    ...['all', 'route', 'backend', 'client', 'consumer', ...linkDivisions].map(of),
    { table: 'node', rows: byNode },
    { table: siteTable(site), rows },
  ];
}

/** Where the answer to a query is. */
export interface Place {
  /** The archive of the whole cluster, or of single nodes, whose tables have the nodes' names. */
  readonly archive: 'cluster' | 'nodes';
  readonly table: string;
  readonly selection: Selection;
  /** Where the same requests are, not divided. Absent: nowhere in a small table. */
  readonly whole?: Pick<Place, 'table' | 'selection'>;
  /** The group that requests belong to; undefined: they aren't asked for. */
  readonly group: (service: string, name: string) => string | undefined;
}

/** Finds the answer to a query. `siteOf`: the site of a node; undefined if there is no such node. */
export function placeOf(
  { by = 'service', service, node, site }: OperationInput<'traffic.query'>,
  siteOf: (node: string) => string | undefined,
): Place {
  const isAsked = (of: string): boolean => site === undefined || siteOf(of) === site;
  if (isLinkDivision(by)) {
    const group: Place['group'] = (caller, called) =>
      [undefined, caller, called].includes(service) && (node === undefined || isAsked(node))
        ? callName(caller, called)
        : undefined;
    const table = node ?? (site === undefined ? by : siteTable(site));
    return { archive: node === undefined ? 'cluster' : 'nodes', table, selection: { by }, group };
  }
  if (node !== undefined) {
    const division = by === 'service' || by === 'node' ? 'all' : by;
    const nameOf = groupName(by === 'node' ? () => node : by);
    const group: Place['group'] = (...of) => (isAsked(node) ? nameOf(...of) : undefined);
    return { archive: 'nodes', table: node, selection: { by: division, service }, group };
  }
  const division = by === 'service' ? 'all' : by;
  const isWhole = site === undefined || by === 'node';
  return {
    archive: 'cluster',
    table: isWhole ? division : siteTable(site),
    selection: { by: division, service },
    ...(site === undefined && division !== 'all' && division !== 'consumer'
      ? { whole: { table: 'all', selection: { by: 'all', service } } }
      : {}),
    group: by === 'node' ? (_service, name) => (isAsked(name) ? name : undefined) : groupName(by),
  };
}

/** The parts of the answer to a query that are in a scope: one for each of its sites. All are in the same archive. */
export function placesWithin(
  query: OperationInput<'traffic.query'>,
  { sites, services }: Scope,
  siteOf: (node: string) => string | undefined,
): Place[] {
  const queries =
    sites === undefined
      ? [query]
      : [...new Set(sites)]
          .filter((site) => site === (query.site ?? site))
          .map((site) => ({ ...query, site }));
  return queries.map((one) => {
    const { archive, table, selection, group } = placeOf(one, siteOf);
    return {
      archive,
      table,
      selection,
      group: (service, name) => (scopeListHas(services, service) ? group(service, name) : undefined),
    };
  });
}

function groupName(by: string | (() => string)): (service: string, name: string) => string {
  if (typeof by === 'function') return by;
  return by === 'service' ? (service) => service : (_service, name) => name;
}

import {
  type AcmeView,
  type CertificateNodeView,
  type CertificateView,
  listed,
  plainText,
  timeLeft,
} from '@shoal/common';
import { formatTable } from './table.js';
import { ago, localTime, type Palette, printable } from './text.js';

const sources = { imported: 'imported', acme: 'ACME', cluster: "cluster's CA" } as const;

function expiry(notAfter: number | null, now: number): string {
  return notAfter === null ? '-' : `${localTime(notAfter)} (${timeLeft(notAfter, now)})`;
}

function hostsText({ hosts, source }: CertificateView, most: number): string {
  const own = source === 'cluster' ? ["each node's name and address"] : [];
  return printable(listed([...hosts, ...own], most));
}

function stateText(state: CertificateNodeView['state'], paint: Palette): string {
  return { current: paint.good, pending: paint.warn, failed: paint.bad, offline: paint.dim }[state](state);
}

/** `2 current, 1 failed`. */
function nodeCounts(nodes: readonly CertificateNodeView[], paint: Palette): string {
  const counts = (['current', 'pending', 'failed', 'offline'] as const).flatMap((state) => {
    const count = nodes.filter((node) => node.state === state).length;
    return count === 0 ? [] : [`${count} ${stateText(state, paint)}`];
  });
  return counts.join(', ') || '-';
}

/** One line for each certificate. */
export function certificateTable(all: readonly CertificateView[], paint: Palette, now: number): string {
  return formatTable(all, [
    { heading: 'NAME', cell: ({ name }) => name },
    { heading: 'HOSTS', cell: (view) => hostsText(view, 2) },
    {
      heading: 'SOURCE',
      cell: ({ source, acme }) => (acme?.state === 'failing' ? paint.bad('ACME (failing)') : sources[source]),
    },
    { heading: 'ISSUER', cell: ({ issuer }) => plainText(/CN=([^,]+)/.exec(issuer)?.[1] ?? issuer, 40) },
    {
      heading: 'EXPIRY',
      cell: ({ notAfter }) => {
        if (notAfter === null) return '-';
        return notAfter > now ? timeLeft(notAfter, now) : paint.bad(timeLeft(notAfter, now));
      },
    },
    { heading: 'USED BY', cell: ({ usedBy }) => usedBy.map(({ service }) => service).join(', ') || '-' },
    { heading: 'NODES', cell: ({ nodes }) => nodeCounts(nodes, paint) },
  ]);
}

function acmeFields(acme: AcmeView, now: number): [string, string][] {
  const { directory, challenge, dnsProvider, state, nextAttemptAt, advised, failures, lastFailure } = acme;
  const next = {
    ordering: 'in progress',
    scheduled: `${localTime(nextAttemptAt)}${advised ? ', as the CA advises' : ''}`,
    failing: `failed ${failures === 1 ? 'once' : `${failures} times`}; next attempt ${localTime(nextAttemptAt)}`,
  }[state];
  const fields: [string, string][] = [
    ['ACME', `${directory}, ${challenge.toUpperCase()}${dnsProvider === '' ? '' : ` with ${dnsProvider}`}`],
    ['renewal', next],
  ];
  if (acme.clockWarning !== undefined) fields.push(['warning', acme.clockWarning]);
  if (lastFailure === null) return fields;
  const { at, message, hint } = lastFailure;
  return [...fields, ['failure', `${message} (${ago(at, now)})`], ['', hint]];
}

/** Everything about one certificate. */
export function certificateText(view: CertificateView, paint: Palette, now: number): string {
  const { name, source, version, updatedAt, updatedBy, issuer, notAfter, chain, usedBy, nodes, acme } = view;
  const users = usedBy.map(({ service, nodes: on }) => `${service} (${listed(on, 5) || 'no nodes'})`);
  const fields: [string, string][] = [
    ['hosts', hostsText(view, view.hosts.length + 1)],
    ['source', sources[source]],
    ['issuer', issuer],
    ['expires', expiry(notAfter, now)],
    ['version', `${version}, by ${updatedBy}, ${ago(updatedAt, now)}`],
    ['SHA-256', chain[0]?.fingerprint ?? ''],
    ['warning', view.warning ?? ''],
    ['used by', users.join(', ') || 'no service'],
    ...(acme === null ? [] : acmeFields(acme, now)),
  ];
  const lines = fields
    .filter(([, value]) => value !== '')
    .map(([label, value]) => `  ${label.padEnd(7)}  ${printable(value)}\n`);
  const chainTable = formatTable(chain, [
    { heading: 'CHAIN', cell: ({ subject }) => plainText(subject) || '(no subject)' },
    { heading: 'KEY', cell: ({ keyType }) => keyType },
    { heading: 'SERIAL', cell: ({ serial }) => serial },
    { heading: 'EXPIRES', cell: (one) => localTime(one.notAfter) },
  ]);
  const nodeTable = formatTable(nodes, [
    { heading: 'NODE', cell: ({ node }) => node },
    { heading: 'STATE', cell: ({ state }) => stateText(state, paint) },
    { heading: 'EXPIRES', cell: (node) => expiry(node.notAfter, now) },
    { heading: 'PROBLEM', cell: ({ problem }) => plainText(problem, 600) || '-' },
  ]);
  return [
    `${paint.bold(name)}\n${lines.join('')}`,
    ...(chain.length > 0 ? [chainTable] : []),
    ...(nodes.length > 0 ? [nodeTable] : []),
  ].join('\n');
}

/** The result of a command that made a new version. */
export function certificateSummary(view: CertificateView, now: number): string {
  const { name, version, notAfter, nodes } = view;
  const current = nodes.filter(({ state }) => state === 'current').map(({ node }) => node);
  const until = notAfter === null ? '' : `, valid until ${expiry(notAfter, now)}`;
  const where = current.length === 0 ? '' : `in force on ${listed(current, 5)}\n`;
  return `certificate ${name}, version ${version}, for ${hostsText(view, 5)}${until}\n${where}`;
}

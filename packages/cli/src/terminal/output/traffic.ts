import type { ServiceSummary, ServiceView, TrafficFigures, TrafficGroup, TrafficView } from '@shoal/common';
import { latencyText, newLeaderText, noticeText, replicationText, statusShare } from '@shoal/common';
import { causesFirst } from '@shoal/common/words';
import { type Column, formatTable } from './table.js';
import { ago, localTime, type Palette, printable } from './text.js';

const withoutNode = 'without a node';

/** Errors above this share are shown in red. */
const highErrorRate = 0.05;

/** Three digits at most: `0`, `0.12`, `12.3`, `1234`. */
export function rateText(perSecond: number): string {
  if (perSecond >= 100) return String(Math.round(perSecond));
  return String(Number(perSecond.toFixed(perSecond >= 10 ? 1 : 2)));
}

/** `0%`, `<0.1%`, `2.5%`; `-` without requests, `?` if it is unknown. */
function shareText(share: number | null | undefined): string {
  if (share === undefined) return '?';
  if (share === null) return '-';
  return share > 0 && share < 0.001 ? '<0.1%' : `${Number((share * 100).toFixed(1))}%`;
}

/** The shares of 3xx and 4xx. */
export function statusColumns<Row>(of: (row: Row) => TrafficFigures): Column<Row>[] {
  return (['3xx', '4xx'] as const).map((name) => ({
    heading: name.toUpperCase(),
    cell: (row) => shareText(statusShare(of(row), name)),
    right: true,
  }));
}

/** The share of errors, in color if there are any. */
export function errorText({ errorRate }: Pick<TrafficFigures, 'errorRate'>, paint: Palette): string {
  const text = shareText(errorRate);
  if (errorRate === null || errorRate === 0) return text;
  return errorRate > highErrorRate ? paint.bad(text) : paint.warn(text);
}

function figureColumns<Row>(
  of: (row: Row) => TrafficFigures,
  paint: Palette,
  rateHeading = 'REQUESTS/S',
): Column<Row>[] {
  return [
    { heading: rateHeading, cell: (row) => rateText(of(row).perSecond), right: true },
    ...statusColumns(of),
    { heading: 'ERRORS', cell: (row) => errorText(of(row), paint), right: true },
    { heading: 'P50', cell: (row) => latencyText(of(row).p50), right: true },
    { heading: 'P95', cell: (row) => latencyText(of(row).p95), right: true },
    { heading: 'P99', cell: (row) => latencyText(of(row).p99), right: true },
  ];
}

const backendNames: readonly Column<TrafficGroup>[] = [
  { heading: 'SERVICE', cell: ({ service = '-' }) => service },
  { heading: 'NODE', cell: ({ node = '-' }) => node },
];

const linkNames: readonly Column<TrafficGroup>[] = [
  { heading: 'CALLER', cell: ({ name, caller = name }) => printable(caller) },
  { heading: 'SERVICE', cell: ({ service = '-' }) => printable(service) },
];

const refusedColumn: Column<TrafficGroup> = {
  heading: 'REFUSED',
  cell: ({ total }) => String(total.refused),
  right: true,
};

function countColumns(heading: string): Column<TrafficGroup>[] {
  return [
    { heading, cell: ({ total }) => String(total.requests), right: true },
    {
      heading: 'NOW/S',
      cell: ({ currentPerSecond: now }) => (now === undefined ? '?' : rateText(now)),
      right: true,
    },
  ];
}

/** A table of `shoal traffic`. `by`: what the groups are. */
export function trafficTable(groups: readonly TrafficGroup[], by: string, paint: Palette): string {
  const figures = figureColumns<TrafficGroup>(({ total }) => total, paint, 'AVERAGE/S');
  if (by === 'call') return formatTable(groups, [...linkNames, ...countColumns('CALLS'), ...figures]);
  if (by === 'connection') {
    const known = figures.filter(({ heading }) => heading === 'AVERAGE/S' || heading === 'ERRORS');
    return formatTable(groups, [...linkNames, ...countColumns('CONNECTIONS'), ...known]);
  }
  return formatTable(groups, [
    { heading: by.toUpperCase(), cell: ({ name }) => printable(name) || '(all)' },
    ...countColumns('REQUESTS'),
    ...figures,
    ...(by === 'consumer' ? [refusedColumn] : []),
    ...(groups.some(({ service }) => service !== undefined) ? backendNames : []),
  ]);
}

/** Names the period of `trafficTable`. */
export function trafficPeriodText({ since, until }: Pick<TrafficView, 'since' | 'until'>): string {
  const period = `${localTime(since)} to ${localTime(until)}`;
  return `NOW/S is the current rate. The other figures cover ${period}.\n`;
}

function memberWord({ state, health }: ServiceView['nodes'][number]): string {
  return state === 'serving' && (health === 'failing' || health === 'affected') ? health : state;
}

function paintState(state: string, paint: Palette): string {
  if (state === 'serving' || state === 'up') return paint.good(state);
  return ['affected', 'draining', 'stopped', 'missing', 'unknown'].includes(state)
    ? paint.warn(state)
    : paint.bad(state);
}

/** The members by state. Instances of a count that have no node are among them. */
function instancesOf({ members, count = 0 }: ServiceSummary): Readonly<Record<string, number>> {
  const unplaced = count - Object.values(members).reduce((sum, some) => sum + some, 0);
  return unplaced > 0 ? { ...members, [withoutNode]: unplaced } : members;
}

/** Members that don't serve well: `1 offline, 2 draining`. */
function problemText(service: ServiceSummary, paint: Palette): string {
  const others = Object.entries({ ...service.serving, ...instancesOf(service) }).filter(
    ([state]) => state !== 'serving' && state !== 'healthy' && state !== 'unknown',
  );
  return (
    others.map(([state, count]) => `${count} ${paintState(state, paint)}`).join(', ') ||
    (service.verdict === 'affected' ? paint.warn('affected') : '-')
  );
}

function servingText(service: ServiceSummary): string {
  const members = instancesOf(service);
  const all = Object.values(members).reduce((sum, count) => sum + count, 0);
  return `${members['serving'] ?? 0}/${all}`;
}

/** A cause that several services share is listed once. */
function noticeLines(services: readonly ServiceSummary[], paint: Palette): string[] {
  const lines = services.flatMap(causesFirst).map((notice) => {
    const word = notice.severity === 'critical' ? paint.bad('problem') : paint.warn('warning');
    return `${word}  ${printable(noticeText(notice))}\n`;
  });
  return [...new Set(lines)];
}

function periodLine(service: ServiceSummary | undefined): string {
  return service?.trafficSince === undefined ? '' : `${newLeaderText}\n`;
}

/** The answer of `shoal service ls`. */
export function serviceTable(services: readonly ServiceSummary[], paint: Palette): string {
  const table = formatTable(services, [
    { heading: 'SERVICE', cell: ({ name }) => name },
    { heading: 'SERVING', cell: servingText, right: true },
    {
      heading: 'REQUESTS/S',
      cell: ({ hasTraffic, traffic }) => (hasTraffic ? rateText(traffic.perSecond) : '-'),
      right: true,
    },
    { heading: 'ERRORS', cell: ({ traffic }) => errorText(traffic, paint), right: true },
    { heading: 'P95', cell: ({ traffic }) => latencyText(traffic.p95), right: true },
    { heading: 'PROBLEMS', cell: (service) => problemText(service, paint) },
  ]);
  return [table, periodLine(services[0]), ...noticeLines(services, paint)].join('');
}

/** The answer of `shoal service show`. */
export function serviceText(service: ServiceView, paint: Palette): string {
  const { name, blueprint, hasTraffic, nodes, backends, reports = [] } = service;
  const unplaced = instancesOf(service)[withoutNode];
  const lack = unplaced === undefined ? '' : `, ${paint.bad(`${unplaced} ${withoutNode}`)}`;
  const count = service.count === undefined ? '' : `, count ${service.count}${lack}`;
  const about = `${count}${hasTraffic ? '' : ', no access log'}`;
  const members = formatTable(nodes, [
    { heading: 'NODE', cell: ({ node }) => node },
    { heading: 'LOCATION', cell: ({ site }) => printable(site) },
    { heading: 'STATE', cell: (member) => paintState(memberWord(member), paint) },
    ...(nodes.some((one) => replicationText(one) !== '')
      ? [{ heading: 'REPLICATION', cell: replicationText }]
      : []),
    ...(hasTraffic ? figureColumns<ServiceView['nodes'][number]>(({ traffic }) => traffic, paint) : []),
    { heading: 'SINCE', cell: ({ since }) => ago(since) },
    { heading: 'REASON', cell: ({ reason }) => printable(reason) },
  ]);
  const servers = formatTable(backends, [
    { heading: 'BACKEND', cell: ({ address }) => printable(address) },
    { heading: 'NODE', cell: ({ node }) => node ?? '-' },
    { heading: 'SEEN BY', cell: ({ balancer, balancerNode }) => `${balancer} on ${balancerNode}` },
    { heading: 'STATE', cell: ({ state }) => paintState(state, paint) },
    { heading: 'CONNECTIONS', cell: ({ connections }) => String(connections ?? '-'), right: true },
    ...figureColumns<ServiceView['backends'][number]>(({ traffic }) => traffic, paint),
    { heading: 'SERVICE', cell: ({ services = [] }) => services.join(', ') || '-' },
  ]);
  const offered = formatTable(reports, [
    { heading: 'REPORT', cell: (report) => report.name },
    { heading: 'SHOWS', cell: ({ description }) => printable(description) },
  ]);
  return [
    `${paint.bold(name)} (${blueprint}${about}), traffic of the last minute\n`,
    ...(service.addresses ?? []).map((address) => `  ${printable(address)}\n`),
    periodLine(service),
    ...noticeLines([service], paint),
    `\n${members}`,
    ...(backends.length === 0 ? [] : [`\n${servers}`]),
    ...(reports.length === 0 ? [] : [`\nReports: shoal service report ${name} REPORT\n${offered}`]),
  ].join('');
}

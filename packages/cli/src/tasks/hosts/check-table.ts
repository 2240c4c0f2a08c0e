import {
  capitalized,
  escapeInvisible,
  groupBy,
  type HostCheckTopic,
  type HostCheckView,
  type HostFinding,
  listed,
} from '@shoal/common';
import { formatTable } from '../../terminal/output/table.js';
import type { Palette } from '../../terminal/output/text.js';

type Status = HostFinding['status'];

const topics: readonly HostCheckTopic[] = [
  'ssh',
  'identity',
  'system',
  'packages',
  'disk',
  'clock',
  'ports',
  'names',
  'tcp',
  'udp',
  'license',
];
const worstFirst: readonly Status[] = ['problem', 'warning', 'skipped', 'ok'];
/** With more hosts, those with the same results share a row. */
const mostRows = 20;
/** Most findings above one remedy, and most names in one finding. */
const mostListed = 8;

function grouped<T>(items: readonly T[], keyOf: (item: T) => unknown): [T, ...T[]][] {
  return [...groupBy(items, (item) => JSON.stringify(keyOf(item))).values()];
}

function namesOf(hosts: readonly { readonly name: string }[], most: number): string {
  return listed(
    hosts.map(({ name }) => name),
    most,
  );
}

function statusOf({ findings }: HostCheckView, topic: HostCheckTopic): Status {
  return (
    worstFirst.find((status) => findings.some((one) => one.topic === topic && one.status === status)) ??
    'skipped'
  );
}

function table(checks: readonly HostCheckView[], paint: Palette, isVerbose: boolean): string {
  const cells = {
    ok: paint.good('ok'),
    skipped: paint.dim('-'),
    warning: paint.warn('warn'),
    problem: paint.bad('FAIL'),
  };
  const rows = grouped(checks, (check) =>
    isVerbose || checks.length <= mostRows
      ? check.name
      : [check.system, topics.map((topic) => statusOf(check, topic))],
  );
  type Row = (typeof rows)[number];
  return formatTable(rows, [
    { heading: 'HOST', cell: (hosts) => namesOf(hosts, 1) },
    ...topics.map((topic) => ({
      heading: topic.toUpperCase(),
      cell: ([first]: Row) => cells[statusOf(first, topic)],
    })),
    {
      heading: 'OS',
      cell: ([{ system }]) =>
        system === null ? '-' : escapeInvisible(`${system.name} ${system.architecture}`),
    },
  ]);
}

/** Findings with the same remedy form one paragraph. Hosts with the same text share a line. */
function paragraphs(
  checks: readonly HostCheckView[],
  status: Status,
  paint: Palette,
  most: number,
): string[] {
  const heading = {
    problem: paint.bad('Problem'),
    warning: paint.warn('Warning'),
    skipped: paint.dim('Not checked'),
    ok: paint.good('Passed'),
  }[status];
  const found = checks.flatMap(({ name, findings }) =>
    findings.filter((one) => one.status === status).map((one) => ({ name, ...one })),
  );
  const clean = (text: string) => text.split('\n').map(escapeInvisible).join('\n    ');
  return grouped(found, ({ topic }) => topic).map((ofTopic) => {
    const remedies = grouped(ofTopic, ({ remedy }) => remedy).map((alike) => ({
      remedy: alike[0].remedy,
      texts: grouped(alike, ({ text }) => text),
    }));
    const lines = remedies
      .slice(0, most)
      .flatMap(({ remedy, texts }) => [
        ...texts
          .slice(0, most)
          .map((hosts) => `  ${paint.bold(namesOf(hosts, most))}: ${clean(hosts[0].text)}`),
        ...(remedy === null ? [] : [`    ${clean(capitalized(remedy))}`]),
      ]);
    const hidden = remedies.flatMap(({ texts }, index) => texts.slice(index < most ? most : 0)).flat().length;
    if (hidden > 0) lines.push(`  ${hidden} more. To see all: shoal host check --all`);
    return `${heading}: ${ofTopic[0].topic}\n${lines.join('\n')}\n`;
  });
}

function summary(checks: readonly HostCheckView[]): string {
  const ready = checks.filter((check) => check.ready);
  const members = ready.filter(({ member }) => member);
  const adoptable = grouped(
    ready.filter((check) => check.adoptable.length > 0),
    (check) => check.adoptable,
  );
  return [
    ...adoptable.map(
      (hosts) =>
        `Found ${hosts[0].adoptable.join(' and ')} on ${namesOf(hosts, mostListed)}. To manage it once the host is added: shoal host adopt ${hosts[0].name}\n`,
    ),
    members.length === 0 ? '' : `Already in the cluster: ${namesOf(members, mostListed)}\n`,
    `${ready.length} of ${checks.length} ${checks.length === 1 ? 'host' : 'hosts'} passed the check.\n`,
  ].join('');
}

/** One table for all hosts, then each problem with its remedy. `isVerbose`: shorten nothing, and show what passed. */
export function checkReport(checks: readonly HostCheckView[], paint: Palette, isVerbose = false): string {
  const most = isVerbose ? Number.POSITIVE_INFINITY : mostListed;
  const details = worstFirst
    .filter((status) => isVerbose || status !== 'ok')
    .flatMap((status) => paragraphs(checks, status, paint, most));
  return [table(checks, paint, isVerbose), ...details, summary(checks)].join('\n');
}

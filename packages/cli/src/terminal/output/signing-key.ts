import {
  fixedCertificatesText,
  formatDuration,
  type KeyHolderView,
  type KeySetView,
  listed,
  plainText,
  type TokenKeyView,
} from '@shoal/common';
import { formatTable } from './table.js';
import { localTime, type Palette, printable } from './text.js';

function timeText(at: number | null): string {
  return at === null ? '-' : localTime(at);
}

function stateText(state: KeyHolderView['state'], paint: Palette): string {
  const { good, warn, bad, dim } = paint;
  return { confirmed: good, pending: warn, differs: warn, failed: bad, offline: dim }[state](state);
}

/** The kid of the key that signs. */
export function currentKid({ keys }: KeySetView): string {
  return keys.find(({ state }) => state === 'current')?.kid ?? '';
}

/** What happens next, and when. */
export function nextStepText(view: KeySetView): string {
  const { keys, waitsFor, rotatesAt, updatedAt } = view;
  if (waitsFor.length > 0) return `waiting for ${listed(waitsFor, 5)} to confirm`;
  const steps = keys
    .filter(({ state }) => state !== 'current')
    .map(({ state, dueAt }) => {
      const [what, expiring, waitMs] =
        state === 'next'
          ? ['the new key signs', 'cached copies', view.cacheTimeMs]
          : ['an old key is removed', 'its tokens', view.tokenLifetimeMs];
      // The controller sets the time a moment after the last confirmation.
      return dueAt === null
        ? { at: updatedAt + waitMs, text: `${what} when ${expiring} have expired` }
        : { at: dueAt, text: `${what} at ${localTime(dueAt)}` };
    });
  if (view.fixedCertificates && rotatesAt !== null && rotatesAt <= Date.now())
    return 'held back for SAML applications, until a rotation by command';
  if (rotatesAt !== null)
    steps.push({ at: rotatesAt, text: `a new key is published at ${localTime(rotatesAt)}` });
  return steps.sort((a, b) => a.at - b.at)[0]?.text ?? 'none';
}

/** One line for each set. */
export function keySetTable(all: readonly KeySetView[], paint: Palette): string {
  return formatTable(all, [
    { heading: 'NAME', cell: ({ name }) => name },
    { heading: 'ALGORITHM', cell: ({ algorithm }) => algorithm },
    { heading: 'KEYS', cell: ({ keys }) => String(keys.length) },
    {
      heading: 'EVERY',
      cell: ({ rotateEveryMs }) => (rotateEveryMs === null ? '-' : formatDuration(rotateEveryMs)),
    },
    {
      heading: 'USED BY',
      cell: ({ holders }) => printable([...new Set(holders.map(({ service }) => service))].join(', ')) || '-',
    },
    {
      heading: 'CONFIRMED',
      cell: ({ holders }) => {
        const count = holders.filter(({ state }) => state === 'confirmed').length;
        return (count === holders.length ? paint.good : paint.warn)(`${count} of ${holders.length}`);
      },
    },
    { heading: 'NEXT STEP', cell: nextStepText },
  ]);
}

function keyTable(keys: readonly TokenKeyView[]): string {
  return formatTable(keys, [
    { heading: 'KID', cell: ({ kid }) => kid },
    { heading: 'STATE', cell: ({ state }) => state },
    {
      heading: 'CREATED',
      cell: ({ createdAt, createdBy }) => `${localTime(createdAt)} by ${printable(createdBy)}`,
    },
    { heading: 'SIGNS FROM', cell: (key) => timeText(key.state === 'next' ? key.dueAt : key.activatedAt) },
    { heading: 'UNTIL', cell: ({ retiredAt }) => timeText(retiredAt) },
    { heading: 'REMOVAL', cell: (key) => timeText(key.state === 'previous' ? key.dueAt : key.removedAt) },
  ]);
}

function holderTable({ holders, keys, history }: KeySetView, paint: Palette): string {
  const short = (kid: string): string => printable(kid.slice(0, 8));
  const isOurs = (kid: string): boolean => [...keys, ...history].some((key) => key.kid === kid);
  return formatTable(holders, [
    { heading: 'NODE', cell: ({ node }) => node },
    { heading: 'SERVICE', cell: ({ service }) => printable(service) },
    { heading: 'STATE', cell: ({ state }) => stateText(state, paint) },
    { heading: 'CURRENT', cell: ({ current }) => short(current) || '-' },
    { heading: 'SERVES', cell: ({ serves }) => listed((serves ?? []).filter(isOurs).map(short), 4) || '-' },
    {
      heading: 'SEEN IN',
      cell: ({ serves, isFetched }) => (serves === null ? '-' : isFetched ? 'its answer' : 'its files'),
    },
    { heading: 'PROBLEM', cell: ({ problem }) => plainText(problem, 600) || '-' },
  ]);
}

/** Everything about one set. */
export function keySetText(view: KeySetView, paint: Palette): string {
  const { name, algorithm, rotateEveryMs, cacheTimeMs, tokenLifetimeMs, keys, history, holders } = view;
  const fields: [string, string][] = [
    ['algorithm', algorithm],
    ['rotation', rotateEveryMs === null ? 'on request' : `every ${formatDuration(rotateEveryMs)}`],
    ['cache time', formatDuration(cacheTimeMs)],
    ['token lifetime', formatDuration(tokenLifetimeMs)],
    ['next step', nextStepText(view)],
  ];
  return [
    `${paint.bold(name)}\n${fields.map(([label, value]) => `  ${label.padEnd(14)}  ${value}\n`).join('')}`,
    ...(view.fixedCertificates ? [`${fixedCertificatesText(view.fixedCertificates)}.\n`] : []),
    holders.length > 0 ? holderTable(view, paint) : 'No service uses it.\n',
    keyTable([...keys.toReversed(), ...history]),
  ].join('\n');
}

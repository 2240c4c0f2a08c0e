import {
  type GossipKeyRotationView,
  type GossipKeysView,
  type GossipKeyWait,
  listed,
  type NodeView,
} from '@shoal/common';
import { formatTable } from './table.js';
import { ago, localTime, type Palette } from './text.js';

const waitWords: Readonly<Record<GossipKeyWait, string>> = {
  away: 'offline',
  silent: "its agent doesn't report its keys (older version?)",
  'lacks-new': "doesn't hold the new key yet",
  'uses-old': 'still encrypts with the old key',
  'holds-old': 'still holds the old key',
};

const stageWords: Readonly<Record<GossipKeyRotationView['stage'], string>> = {
  installing: 'hold the new key',
  using: 'use the new key',
  removing: 'removed the old key',
  done: 'are done',
  aborted: '',
};

/** The progress of a stage: `installing: 3 of 5 members hold the new key`. */
export function stageLine({ stage, ready, members }: GossipKeyRotationView): string {
  if (stage === 'aborted') return stage;
  // The controller keeps the old key for a while, for packets still in flight.
  const next = stage === 'using' && ready === members ? '; the old one will be removed in a moment' : '';
  return `${stage}: ${ready} of ${members} members ${stageWords[stage]}${next}`;
}

/** The members that a rotation waits for, one per line. */
export function waitLines({ waitingFor, ready, members }: GossipKeyRotationView): string[] {
  const lines = waitingFor.map(({ member, why }) => `  waiting for ${member}: ${waitWords[why]}`);
  const more = members - ready - lines.length;
  return more > 0 ? [...lines, `  and for ${more} more`] : lines;
}

/** Maximum number of names in a sentence; the rest are counted. */
const named = 3;

/** The confirmation question for a rotation, preceded by the offline nodes that it will wait for. */
export function rotateQuestion(
  members: number,
  nodes: readonly Pick<NodeView, 'name' | 'connected'>[],
  ignored: readonly string[],
): string {
  const question = `Replace the gossip key on ${members} members (nodes and controller)?`;
  const away = nodes.filter(({ name, connected }) => !connected && !ignored.includes(name));
  if (away.length === 0) return question;
  const names = away.map(({ name }) => name);
  const who = listed(names, named);
  const [is, them] = away.length === 1 ? ['is', 'it'] : ['are', 'them'];
  const ignore = names.slice(0, named).map((name) => `--ignore ${name}`);
  const way = `${ignore.join(' ')}${names.length > named ? ' ...' : ''}`;
  return `${who} ${is} offline. The rotation will wait for ${them}, unless you add ${way}\n${question}`;
}

/**
 * One line for each ignored node that the rotation still waits for, because it is online and reports its
 * keys.
 */
export function waitedForLines(
  nodes: readonly Pick<NodeView, 'name' | 'connected' | 'gossipKeys'>[],
  ignored: readonly string[],
): string[] {
  return nodes
    .filter((node) => ignored.includes(node.name) && node.connected && node.gossipKeys !== null)
    .map(
      ({ name }) =>
        `${name} is online, so the rotation still waits for it. It is ignored only while it is offline or silent.`,
    );
}

/** Members normally complete a stage within this time, in ms. */
const stageMs = 60_000;

/** What to do if members delay a rotation; undefined if nothing needs to be done yet. */
export function waitHint({ waitingFor, stageAt }: GossipKeyRotationView, now: number): string | undefined {
  const find = (why: GossipKeyWait) => waitingFor.find((wait) => wait.why === why)?.member;
  const away = find('away');
  if (away !== undefined)
    return `Start ${away}, remove it (shoal node rm ${away}), or continue without it (shoal gossip-key ignore ${away}). It will get the keys when it reconnects.`;
  const silent = find('silent');
  if (silent !== undefined)
    return `Update the agent on ${silent}, or continue without its report: shoal gossip-key ignore ${silent}`;
  const [first] = waitingFor;
  return first === undefined || now - stageAt < stageMs ? undefined : `Check the log of ${first.member}.`;
}

function rotationText(rotation: GossipKeyRotationView, keys: readonly string[], paint: Palette): string {
  const { id, stage, reason, startedBy, startedAt, endedAt, from, to, ignored } = rotation;
  const why = reason === '' ? '' : ` (${reason})`;
  const head = `rotation ${id}${why} by ${startedBy}, ${from} to ${to}, started ${ago(startedAt)}`;
  if (stage === 'done') return `${head}: ${paint.good('done')} ${ago(endedAt)}\n`;
  if (stage === 'aborted') {
    const both = keys.includes(from) && keys.includes(to) ? '; both keys are installed' : '';
    return `${head}: ${paint.bad('aborted')} ${ago(endedAt)}${both}\n`;
  }
  const hint = waitHint(rotation, Date.now());
  const lines = [
    `${head}`,
    `${paint.warn(stageLine(rotation))}`,
    ...waitLines(rotation),
    ...(ignored.length === 0 ? [] : [`  ignored while offline: ${ignored.join(', ')}`]),
    ...(hint === undefined ? [] : [paint.dim(hint)]),
  ];
  return lines.map((line) => `${line}\n`).join('');
}

/** The keys as a table, and the current or last rotation. */
export function gossipKeysText(view: GossipKeysView, paint: Palette): string {
  if (!view.encrypted)
    return "Gossip isn't encrypted, so there are no keys. To encrypt it, set gossip.encrypt in controller.yaml.\n";
  const color = { primary: paint.good, installed: paint.warn, removed: paint.bad };
  const table = formatTable(view.keys, [
    { heading: 'KEY', cell: (k) => k.fingerprint },
    { heading: 'STATE', cell: (k) => color[k.state](k.state) },
    { heading: 'HELD BY', cell: (k) => `${k.heldBy} of ${view.members}`, right: true },
    { heading: 'USED BY', cell: (k) => `${k.usedBy} of ${view.members}`, right: true },
    { heading: 'CREATED', cell: (k) => (k.createdAt === null ? '-' : localTime(k.createdAt)) },
    { heading: 'PRIMARY SINCE', cell: (k) => (k.primarySince === null ? '-' : localTime(k.primarySince)) },
  ]);
  const members = paint.dim('Members: the nodes, as they last reported, and the controller.\n');
  const keys = view.keys.filter(({ state }) => state !== 'removed').map(({ fingerprint }) => fingerprint);
  return table + members + (view.rotation === null ? '' : rotationText(view.rotation, keys, paint));
}

import {
  clockOffsetLimitMs,
  clockOffsetText,
  createNotice,
  diskLevel,
  listed,
  type Notice,
  type NoticeAction,
  type NoticeSubject,
  plainText,
} from '@shoal/common';
import type { Member } from '../../base/roster/roster.js';
import type { HostCondition } from '../../fleet/nodes/host-reports.js';
import { controllerName } from '../../records/cluster/node-record.js';
import { logNotices } from './log-notices.js';

/** Full or read-only disks, hung mounts, wrong clocks, damaged files, late logs, blocked UDP, outdated hosts files, and nodes without the list of nodes. */
export function hostNotices(hosts: readonly HostCondition[]): Notice[] {
  return [
    ...hosts.flatMap(diskNotices),
    ...hosts.flatMap(mountNotices),
    ...hosts.flatMap(damageNotices),
    ...logNotices(hosts),
    ...clockNotices(hosts),
    ...udpNotices(hosts),
    ...hostsFileNotices(hosts),
    ...nodeListNotices(hosts),
  ];
}

function subjectOf(name: string): NoticeSubject {
  return name === controllerName ? { kind: 'controller', name: '' } : { kind: 'node', name };
}

function check(text: string): NoticeAction {
  return { code: 'doctor', text, command: 'shoal doctor', link: null };
}

function mountNotices({ name, hungMounts = [] }: HostCondition): Notice[] {
  if (hungMounts.length === 0) return [];
  const paths = listed(
    hungMounts.map((path) => plainText(path, 200)),
    3,
  );
  const text = `Node ${name} gets no answer from the server of ${paths}. Services that use it can hang, and can't be changed. Start that server, or run umount --lazy on the node`;
  return [createNotice({ code: 'mount-hung', severity: 'critical', subject: subjectOf(name), text })];
}

function damageNotices({ name, damagedFiles = [] }: HostCondition): Notice[] {
  return damagedFiles.slice(0, 3).map((text) =>
    createNotice({
      code: 'agent-file-damaged',
      subject: subjectOf(name),
      text: `On node ${name}, ${plainText(text, 300)}. Check that host's disk`,
    }),
  );
}

function hostsFileNotices(hosts: readonly HostCondition[]): Notice[] {
  const failing = hosts.filter(({ hostsProblem }) => hostsProblem !== undefined);
  const names = listed(
    failing.map(({ name }) => name),
    3,
  );
  return failing.slice(0, 1).map(({ name, hostsProblem = '' }) =>
    createNotice({
      code: 'hosts-file-outdated',
      subject: subjectOf(name),
      text: `/etc/hosts can't be updated on ${names}: ${plainText(hostsProblem, 200)}. Fix the file; agents retry every minute`,
    }),
  );
}

function nodeListNotices(hosts: readonly HostCondition[]): Notice[] {
  const lacking = hosts.filter(({ noNodeList }) => noNodeList !== undefined);
  const names = lacking.map(({ name }) => name);
  return names.slice(0, 1).map((name) =>
    createNotice({
      code: 'node-list-missing',
      severity: 'info',
      subject: subjectOf(name),
      text: `The list of enrolled nodes is missing on ${listed(names, 3)}. Load balancers there accept any gossip member as a backend`,
    }),
  );
}

function diskNotices({ name, dataDir, disk, readOnly }: HostCondition): Notice[] {
  const level = disk === undefined ? 'ok' : diskLevel(disk);
  const isController = name === controllerName;
  // Nodes have an alert for disks that are nearly full.
  if (readOnly === undefined && (level === 'ok' || (level === 'low' && !isController))) return [];
  const what = `The disk of ${isController ? 'the controller' : `node ${name}`} (${plainText(readOnly ?? dataDir, 200)})`;
  if (readOnly !== undefined) {
    const text = `${what} is read-only. Changes fail${isController ? '' : ", and load balancers there can't update their backends"}`;
    const actions = [check('Repair the file system, then check that host')];
    return [
      createNotice({ code: 'disk-read-only', severity: 'critical', subject: subjectOf(name), text, actions }),
    ];
  }
  const about = { subject: subjectOf(name), actions: [check('Free some space, then check that host')] };
  if (level === 'low')
    return [createNotice({ ...about, code: 'disk-nearly-full', text: `${what} is nearly full` })];
  const text = `${what} is full. Changes can fail, and logs are delayed`;
  return [createNotice({ ...about, code: 'disk-full', severity: 'critical', text })];
}

function clockNotice(name: string, text: string, where: string): Notice {
  const action = {
    code: 'set-clock',
    text: `Synchronize it on ${where}`,
    command: 'timedatectl set-ntp true',
    link: null,
  };
  return createNotice({ code: 'clock-wrong', subject: subjectOf(name), text, actions: [action] });
}

/** Controllers whose clocks the others have outvoted. */
export function controllerClockNotices(members: readonly Member[]): Notice[] {
  return members
    .filter(({ alive, clockOffsetMs }) => alive && clockOffsetMs !== 0)
    .map(({ name, host, clockOffsetMs }) => {
      const text = `The clock of controller ${name} is ${clockOffsetText(clockOffsetMs)} the cluster's time, which it uses instead`;
      const notice = clockNotice(controllerName, text, members.length === 2 ? 'both controllers' : host);
      return { ...notice, subject: { kind: 'controller', name } };
    });
}

/** If most nodes agree with each other and not with the controller, its clock is the wrong one. */
function clockNotices(hosts: readonly HostCondition[]): Notice[] {
  const nodes = hosts.flatMap(({ name, aheadMs }) =>
    name === controllerName || aheadMs === undefined ? [] : [{ name, aheadMs }],
  );
  const differing = (from: number) =>
    nodes.filter(({ aheadMs }) => Math.abs(aheadMs - from) > clockOffsetLimitMs);
  const median = nodes.map(({ aheadMs }) => aheadMs).sort((a, b) => a - b)[Math.floor(nodes.length / 2)] ?? 0;
  const agreeing = nodes.length - differing(median).length;
  const isControllerWrong = Math.abs(median) > clockOffsetLimitMs && agreeing > Math.max(1, nodes.length / 2);
  const [right, whose] = isControllerWrong ? [median, "the other nodes'"] : [0, "the controller's"];
  const notices = differing(right).map(({ name, aheadMs }) =>
    clockNotice(
      name,
      `The clock of node ${name} is ${clockOffsetText(aheadMs - right)} ${whose}`,
      nodes.length === 1 ? 'both hosts' : name,
    ),
  );
  if (!isControllerWrong) return notices;
  const text = `The controller's clock is ${clockOffsetText(-median)} the clocks of ${agreeing} nodes`;
  return [clockNotice(controllerName, text, "the controller's host"), ...notices];
}

/** One notice for all blocked paths. It is about the host that most of them have in common. */
function udpNotices(hosts: readonly HostCondition[]): Notice[] {
  const blocked = new Map<string, Set<string>>();
  const add = (from: string, to: string) =>
    blocked.set(from, (blocked.get(from) ?? new Set<string>()).add(to));
  for (const { name, tcpOnly } of hosts) {
    for (const peer of tcpOnly.map((text) => plainText(text, 100))) {
      add(name, peer);
      add(peer, name);
    }
  }
  const [worst, ...others] = [...blocked].sort(([, a], [, b]) => b.size - a.size);
  if (worst === undefined) return [];
  const [name, peers] = worst;
  const between = others.every(([, own]) => own.size === 1 && own.has(name))
    ? `${name} and ${listed([...peers].sort(), 3)}`
    : `${blocked.size} hosts (${listed([name, ...others.map(([other]) => other)], 4)})`;
  const text = `UDP is blocked between ${between}. Gossip falls back to TCP, so failures and drains are noticed later`;
  const actions = [
    check(`Allow UDP on the gossip port (9896 by default) in both directions, then check on ${name}`),
  ];
  return [createNotice({ code: 'udp-blocked', subject: subjectOf(name), text, actions })];
}

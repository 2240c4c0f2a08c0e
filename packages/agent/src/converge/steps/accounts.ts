import { coded } from '@shoal/common';
import type { RunCommand } from '../../host/command.js';
import { StepError } from '../../host/step-error.js';

/** An entry of the host's group database. */
export interface GroupEntry {
  readonly name: string;
  readonly gid: number;
  readonly members: readonly string[];
}

/** An entry of the host's user database. */
export interface UserEntry {
  readonly name: string;
  readonly uid: number;
  readonly gid: number;
  readonly home: string;
  readonly shell: string;
}

const askTimeoutMs = 20_000;
/** Exit code of getent(1) if there is no such entry. */
const noEntry = 2;

/**
 * Finds a group by name or id, with all sources of the host (files, LDAP, ...); undefined if there is none.
 */
export async function findGroup(group: string | number, ask: RunCommand): Promise<GroupEntry | undefined> {
  return (await entries('group', ask, String(group))).map(parseGroup)[0];
}

/** Finds a user by name; undefined if there is none. */
export async function findUser(name: string, ask: RunCommand): Promise<UserEntry | undefined> {
  const [fields] = await entries('passwd', ask, name);
  if (fields === undefined) return undefined;
  const [found = '', , uid, gid, , home = '', shell = ''] = fields;
  return { name: found, uid: Number(uid), gid: Number(gid), home, shell };
}

/** Names of the groups that list the user as a member, sorted. */
export async function groupsOf(user: string, ask: RunCommand): Promise<readonly string[]> {
  const groups = (await entries('group', ask)).map(parseGroup);
  return groups
    .filter(({ members }) => members.includes(user))
    .flatMap(({ name }) => [name])
    .sort();
}

function parseGroup([name = '', , gid, members = '']: readonly string[]): GroupEntry {
  return { name, gid: Number(gid), members: members.split(',').filter(Boolean) };
}

async function entries(
  database: 'passwd' | 'group',
  ask: RunCommand,
  ...keys: readonly string[]
): Promise<string[][]> {
  const lines: string[] = [];
  const onLine = (line: string) => lines.push(line);
  const result = await ask(['getent', database, ...keys], { timeoutMs: askTimeoutMs, onLine });
  if (result.code === noEntry) return [];
  if (result.code !== 0) throw new StepError(coded('accounts-unreadable', { database }), result.lines);
  return lines.map((line) => line.split(':'));
}

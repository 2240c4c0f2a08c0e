import { coded } from '@shoal/common';
import type { RunCommand } from '../../host/command.js';
import { StepError } from '../../host/step-error.js';
import { holds, mustRun, type StepHandler, type UndoContext } from '../context/step-handler.js';
import type { RenderedUser } from '../model/rendered.js';
import { findGroup, findUser, groupsOf, type UserEntry } from './accounts.js';
import { editHome, isHomeless, noLogin } from './user-home.js';

/** What undoing a user step needs. */
export interface UserUndo {
  readonly name: string;
  /** The earlier account; null if there was none. */
  readonly before: Account | null;
  /** Id of the group with the user's name; null if there was none. Removing a user may remove that group. */
  readonly groupBefore: number | null;
}

/** What a step may change of a user, as options of usermod(8). */
interface Account {
  readonly gid: number;
  readonly home: string;
  readonly shell: string;
  /** Groups that list the user as a member. */
  readonly groups: readonly string[];
  /** The home didn't exist, so the step may have replaced it while the user had processes. */
  readonly isHomeless?: true;
}

const timeoutMs = 60_000;

/** A user exists. Undefined properties don't change. */
export const userHandler: StepHandler<RenderedUser, UserUndo> = {
  async check(step, context) {
    const found = await findUser(step.name, context.ask);
    if (found === undefined) {
      const id = step.uid === undefined ? '' : `, id ${step.uid}`;
      return { holds: false, difference: `new user ${step.name}${id}` };
    }
    if (step.uid !== undefined && step.uid !== found.uid) {
      throw new StepError(
        coded('user-id-differs', { name: step.name, found: found.uid, expected: step.uid }),
      );
    }
    const { differences } = await changesTo(step, found, context.ask);
    return differences.length === 0
      ? holds
      : { holds: false, difference: `user ${step.name}: ${differences.join(', ')}` };
  },

  async prepareUndo({ name }, { ask }) {
    const found = await findUser(name, ask);
    const { gid: groupBefore = null } = (await findGroup(name, ask)) ?? {};
    if (found === undefined) return { name, before: null, groupBefore };
    const { gid, home, shell } = found;
    const before = { gid, home, shell, groups: await groupsOf(name, ask) };
    return {
      name,
      before: (await isHomeless(found)) ? { ...before, isHomeless: true } : before,
      groupBefore,
    };
  },

  async apply(step, context) {
    const { name } = step;
    const found = await findUser(name, context.ask);
    if (found === undefined) {
      await mustRun(context.run, ['useradd', ...(await newOptions(step, context.ask)), name], { timeoutMs });
      return `user ${name} added`;
    }
    const { options, firstHome } = await changesTo(step, found, context.ask);
    if (firstHome !== undefined) await editHome(name, firstHome, context.run, timeoutMs);
    if (options.length > 0) await mustRun(context.run, ['usermod', ...options, name], { timeoutMs });
    return `user ${name} changed`;
  },

  async undo({ name, before, groupBefore }, context) {
    const found = await findUser(name, context.ask);
    if (before !== null)
      return found === undefined ? `user ${name} no longer exists` : restore(name, before, found, context);
    if (found !== undefined) await mustRun(context.run, ['userdel', name], { timeoutMs });
    if (groupBefore !== null && (await findGroup(name, context.ask)) === undefined) {
      await mustRun(context.run, ['groupadd', '--gid', String(groupBefore), name], { timeoutMs });
    }
    return found === undefined ? `user ${name} doesn't exist` : `user ${name} removed`;
  },
};

async function newOptions(step: RenderedUser, ask: RunCommand): Promise<readonly string[]> {
  const { name, uid, group, groups, home = step.defaultHome, shell = noLogin, system } = step;
  const primary = group ?? ((await findGroup(name, ask)) === undefined ? undefined : name);
  return [
    '--no-create-home',
    '--shell',
    shell,
    ...(primary === undefined ? ['--user-group'] : ['--gid', primary]),
    ...(system ? ['--system'] : []),
    ...(uid === undefined ? [] : ['--uid', String(uid)]),
    ...(home === undefined ? [] : ['--home-dir', home]),
    ...(groups.length === 0 ? [] : ['--groups', groups.join(',')]),
  ];
}

/** Differences of an existing user, as options for usermod(8) and for people. `firstHome`: for a user without one. */
async function changesTo(
  step: RenderedUser,
  found: UserEntry,
  ask: RunCommand,
): Promise<{
  readonly options: readonly string[];
  readonly differences: readonly string[];
  readonly firstHome: string | undefined;
}> {
  const options: string[] = [];
  const differences: string[] = [];
  const primary = await findGroup(found.gid, ask);
  if (step.group !== undefined && step.group !== primary?.name) {
    options.push('--gid', step.group);
    differences.push(`group ${primary?.name ?? found.gid} -> ${step.group}`);
  }
  const home = step.home ?? step.defaultHome;
  const firstHome = home !== undefined && home !== found.home && (await isHomeless(found)) ? home : undefined;
  if (firstHome !== undefined) differences.push(`home ${found.home} -> ${firstHome}`);
  for (const field of firstHome === undefined ? (['home', 'shell'] as const) : (['shell'] as const)) {
    const wanted = step[field];
    if (wanted === undefined || wanted === found[field]) continue;
    options.push(`--${field}`, wanted);
    differences.push(`${field} ${found[field]} -> ${wanted}`);
  }
  const present = step.groups.length === 0 ? [] : await groupsOf(step.name, ask);
  const missing = step.groups.filter((group) => !present.includes(group) && group !== primary?.name);
  if (missing.length > 0) {
    options.push('--append', '--groups', missing.join(','));
    differences.push(`added to ${missing.join(', ')}`);
  }
  return { options, differences, firstHome };
}

async function restore(
  name: string,
  before: Account,
  found: UserEntry,
  context: UndoContext,
): Promise<string> {
  const groups = await groupsOf(name, context.ask);
  const isEdited = before.isHomeless === true && found.home !== before.home;
  if (isEdited) await editHome(name, before.home, context.run, timeoutMs);
  const options = [
    ...(found.gid === before.gid ? [] : ['--gid', String(before.gid)]),
    ...(found.home === before.home || isEdited ? [] : ['--home', before.home]),
    ...(found.shell === before.shell ? [] : ['--shell', before.shell]),
    ...(groups.join() === before.groups.join() ? [] : ['--groups', before.groups.join(',')]),
  ];
  if (options.length > 0) await mustRun(context.run, ['usermod', ...options, name], { timeoutMs });
  return isEdited || options.length > 0 ? `user ${name} restored` : `user ${name} is unchanged`;
}

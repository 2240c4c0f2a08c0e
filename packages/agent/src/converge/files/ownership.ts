import { constants, type Stats } from 'node:fs';
import { open } from 'node:fs/promises';
import { coded } from '@shoal/common';
import type { RunCommand } from '../../host/command.js';
import { StepError } from '../../host/step-error.js';
import type { RenderedService } from '../model/rendered.js';

/** Ids of an owner and a group; -1 means unchanged, as in chown(2). */
export interface Ownership {
  readonly uid: number;
  readonly gid: number;
}

/** Owner and group as defined in a step. */
interface Names {
  readonly owner?: string;
  readonly group?: string;
  /** A user whose primary group replaces `group`. */
  readonly groupOf?: string;
}

/**
 * Looks up the names with all sources of the host (files, LDAP, ...). Throws a StepError for an unknown name.
 */
export async function lookUp(wanted: Names, ask: RunCommand): Promise<Ownership> {
  return { uid: await idOf(wanted, 'owner', ask), gid: await idOf(wanted, groupField(wanted), ask) };
}

/** Ownership that may depend on earlier steps. */
export interface ExpectedOwnership extends Ownership {
  /** Names that don't exist yet, but that a step of the service creates; for people, empty if none. */
  readonly coming: string;
}

/** Like `lookUp`, for use before the service's user and group steps are applied. */
export async function lookUpEarly(
  wanted: Names,
  context: { readonly ask: RunCommand; readonly service: Pick<RenderedService, 'steps'> },
): Promise<ExpectedOwnership> {
  const coming: string[] = [];
  const find = async (field: keyof Names): Promise<number> => {
    try {
      return await idOf(wanted, field, context.ask);
    } catch (thrown) {
      const name = wanted[field] ?? '';
      if (!brings(context.service, field, name)) throw thrown;
      coming.push(`${field === 'owner' ? 'owner' : 'group'} -> ${name}`);
      return -1;
    }
  };
  return { uid: await find('owner'), gid: await find(groupField(wanted)), coming: coming.join(', ') };
}

function groupField({ groupOf }: Names): keyof Names {
  return groupOf === undefined ? 'group' : 'groupOf';
}

/** Creating a user also creates a group with its name, unless it has another one. */
function brings({ steps }: Pick<RenderedService, 'steps'>, field: keyof Names, name: string): boolean {
  return steps.some((step) => {
    if (step.type === 'user') return step.name === name && (field !== 'group' || step.group === undefined);
    return step.type === 'group' && field === 'group' && step.name === name;
  });
}

/** -1 if the field isn't set. */
async function idOf(names: Names, field: keyof Names, ask: RunCommand): Promise<number> {
  const name = names[field];
  if (name === undefined) return -1;
  const [database, kind] = field === 'group' ? ['group', 'group'] : ['passwd', 'user'];
  const result = await ask(['getent', database, name], { timeoutMs: 10_000 });
  const id = Number(result.lines[0]?.split(':')[field === 'groupOf' ? 3 : 2]);
  if (result.code === 0 && Number.isInteger(id)) return id;
  throw new StepError(coded('account-missing', { kind, name }), result.missing ? result.lines : []);
}

/** Describes differences in mode and ownership; empty if none. */
export function ownershipDifference(
  stat: Stats,
  mode: number,
  wanted: Ownership & Partial<ExpectedOwnership>,
): string {
  const differences: string[] = wanted.coming ? [wanted.coming] : [];
  const found = stat.mode & 0o7777;
  if (found !== mode) differences.push(`mode ${octal(found)} -> ${octal(mode)}`);
  if (wanted.uid !== -1 && stat.uid !== wanted.uid) differences.push(`owner ${stat.uid} -> ${wanted.uid}`);
  if (wanted.gid !== -1 && stat.gid !== wanted.gid) differences.push(`group ${stat.gid} -> ${wanted.gid}`);
  return differences.join(', ');
}

/**
 * Sets a directory's owner and then its mode, since chown(2) may clear set-id bits. Uses a file handle and
 * doesn't follow links: otherwise somebody with write access could replace the directory by a link and be
 * given its target.
 */
export async function setOwnership(directory: string, mode: number, wanted: Ownership): Promise<void> {
  const { O_RDONLY, O_DIRECTORY, O_NOFOLLOW } = constants;
  const handle = await open(directory, O_RDONLY | O_DIRECTORY | O_NOFOLLOW);
  try {
    if (wanted.uid !== -1 || wanted.gid !== -1) await handle.chown(wanted.uid, wanted.gid);
    await handle.chmod(mode);
  } finally {
    await handle.close();
  }
}

/** `0644` */
export function octal(mode: number): string {
  return mode.toString(8).padStart(4, '0');
}

import type { LeftoverView } from '@shoal/common';
import { isWithin } from '../../host/is-within.js';
import type { RenderedService } from '../model/rendered.js';
import type { Claim } from '../model/state.js';

/** Something on the host that a removed service had. */
export interface Leftover extends Pick<LeftoverView, 'kind' | 'name'> {
  readonly origin: Claim['origin'];
  /** Where its data is; absent for a user. */
  readonly path?: string;
  /** Of the user, or of the path's owner. */
  readonly uid?: number;
  /** For a user: a path that stays, and below which it owns files. */
  readonly ownsBelow?: string;
  /** A directory above it is a symbolic link. */
  readonly isBehindLink?: boolean;
}

/** What else is on the host. */
export interface LeftoverContext {
  /** The services in force. */
  readonly running: readonly Pick<RenderedService, 'name' | 'steps' | 'process'>[];
  /** Of all other services, also removed ones. */
  readonly claims: Readonly<Record<string, readonly Claim[]>>;
  readonly mountPoints: readonly string[];
}

/** Adds the reason to those that must stay, and leaves out what is deleted with its directory. */
export function classifyLeftovers(
  found: readonly Leftover[],
  around: LeftoverContext,
): (Leftover & Pick<LeftoverView, 'kept'>)[] {
  const judged = found.map((one) => ({ one, kept: whyKept(one, around) }));
  return judged.flatMap(({ one, kept }) => {
    if (judged.some((outer) => outer.kept === undefined && contains(outer.one, one))) return [];
    // The next new user would get its id, and with that the files.
    const owned = judged.find((other) => other.kept && other.one.path && other.one.uid === one.uid);
    const owns = one.kind === 'user' && (owned?.one.name ?? (one.ownsBelow && `files in ${one.ownsBelow}`));
    const reason = kept ?? (owns ? `it owns ${owns}` : undefined);
    return reason === undefined ? one : { ...one, kept: reason };
  });
}

function whyKept(one: Leftover, around: LeftoverContext): string | undefined {
  const { origin, path } = one;
  if (origin === 'found') return "Shoal didn't create it, or has no record of that";
  if (origin === 'shared') return "it isn't named after the service, so others may use it";
  if (one.isBehindLink) return 'its path goes through a symbolic link';
  const user = otherUser(one, around);
  if (user !== undefined) return `the service ${user} has it too`;
  const mountPoint = path && around.mountPoints.find((point) => isWithin(point, path));
  return mountPoint ? `a file system is mounted at ${mountPoint}` : undefined;
}

function otherUser({ name, path }: Leftover, { running, claims }: LeftoverContext): string | undefined {
  const isTaken = ({ name: other }: Claim) => other === name || (path !== undefined && isWithin(other, path));
  const uses = ({ steps, process }: LeftoverContext['running'][number]) => {
    const mounts = steps.flatMap((step) => (step.type === 'file' ? (step.mounts ?? []) : []));
    const [, ...afterMentions] = JSON.stringify([steps, process]).split(path ?? name);
    return (
      afterMentions.some((text) => !/^[\w.-]/.test(text)) ||
      (path !== undefined && mounts.some((mount) => isWithin(path, mount)))
    );
  };
  return running.find(uses)?.name ?? Object.keys(claims).find((service) => claims[service]?.some(isTaken));
}

function contains(outer: Leftover, inner: Leftover): boolean {
  return outer !== inner && !!outer.path && !!inner.path && isWithin(inner.path, outer.path);
}

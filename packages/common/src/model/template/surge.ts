import { type PoolTarget, portIn } from './member-ports.js';
import { digestOfNames } from './service-tags.js';
import type { TemplateMember } from './serving.js';

/** A temporary second copy of a service, which serves while the only instance restarts. */
export interface SurgePorts {
  /** Where the copy listens. */
  readonly port: number;
  /** The instance's port that it stands in for. */
  readonly replaces: number;
}

const keyOf = (service: string, replaces: number): string => digestOfNames([service, String(replaces)]);

/** The gossip tag `srg`: for each copy, a digest of what it replaces, and its port. None without copies. */
export function surgeTag(surges: ReadonlyMap<string, SurgePorts>): Readonly<Record<string, string>> {
  const entries = [...surges].map(([service, { port, replaces }]) => keyOf(service, replaces) + port);
  return entries.length === 0 ? {} : { srg: entries.join() };
}

/** The entry of `srg` for the copy of a service that listens on `port`, under another name. Undefined: it has none. */
export function surgeEntryAs(tag: string, service: string, name: string, port: number): string | undefined {
  const key = keyOf(service, port);
  return tag
    .split(',')
    .find((entry) => entry.startsWith(key))
    ?.replace(key, keyOf(name, port));
}

/** Whether a member runs a copy of any service. */
export const hasSurge = ({ tags }: TemplateMember): boolean => 'srg' in tags;

/** Adds a member with its own `port` for each copy. A copy serves while its instance drains, and drains afterwards. */
export function withSurges(
  members: readonly TemplateMember[],
  target: PoolTarget,
): readonly TemplateMember[] {
  const { service } = target;
  return members.flatMap((member) => {
    const entries = member.tags['srg']?.split(',');
    if (entries === undefined || member.port !== undefined) return member;
    const key = keyOf(service, portIn(target, member));
    const own = Number(entries.find((entry) => entry.startsWith(key))?.slice(key.length));
    if (!Number.isInteger(own) || own < 1 || own > 65_535) return member;
    const draining = member.draining.includes(service) ? [] : [service];
    return [member, { ...member, port: own, services: { [service]: 'healthy' }, draining }];
  });
}

/** Identifies a member of a pool in questions to load balancers. */
export function backendId({ host, port }: Pick<TemplateMember, 'host' | 'port'>): string {
  return port ? `${host} ${port}` : host;
}

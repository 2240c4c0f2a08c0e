import type { TemplateMember } from './serving.js';

type Tags = Readonly<Record<string, string>>;

/** The main port of each service that a load balancer's pools follow. */
export type MainPorts = Readonly<Record<string, number>>;

/** The key of the `MainPorts` in a template's context. Templates can't access symbols. */
export const mainPortsOf: unique symbol = Symbol('main ports');

/** Where a pool sends its requests. */
export interface PoolTarget {
  readonly service: string;
  readonly port: number;
  /** `port` is the service's main port in the revision of the pool's user. Members may run other revisions. */
  readonly isMainPort: boolean;
}

/** Whether `port` is the main port of the service. */
export function poolTarget(service: string, port: number, mainPorts: MainPorts = {}): PoolTarget {
  return { service, port, isMainPort: mainPorts[service] === port };
}

/** The entries of the gossip tag `prt`, such as `web:8080`, sorted. */
export function portEntries(ports: ReadonlyMap<string, number>): string[] {
  return [...ports].map(([service, port]) => `${service}:${port}`).sort();
}

/** The main port on which a member's service listens now. Undefined: it has none, or the agent is older. */
export function announcedPort({ prt = '' }: Tags, service: string): number | undefined {
  const entry = prt.split(',').find((one) => one.startsWith(`${service}:`));
  const port = Number(entry?.slice(service.length + 1));
  return Number.isInteger(port) && port > 0 && port < 65_536 ? port : undefined;
}

/** The port to which a pool sends a member's requests. */
export function portIn(
  { service, port, isMainPort }: PoolTarget,
  member: Pick<TemplateMember, 'tags' | 'port'>,
): number {
  return member.port ?? (isMainPort ? announcedPort(member.tags, service) : undefined) ?? port;
}

/** Sets `port` in the members that listen on another one than their pool names. */
export function withOwnPorts<Member extends TemplateMember>(
  members: readonly Member[],
  target: PoolTarget,
): readonly Member[] {
  return members.map((member) => {
    const port = portIn(target, member);
    return port === target.port ? member : { ...member, port };
  });
}

import { type BlueprintKind, isApplication } from '@shoal/common';
import { otherPrograms } from './growth.js';

/**
 * What may happen to a unit when memory runs out. An `application` is stopped if it grew. An `essential` unit is
 * protected. So is a `replaceable` one, unless it grew itself: a restart loses no data, and stops its leak.
 */
export type Role = 'application' | 'essential' | 'replaceable';

/** A service that runs on this host. */
export interface RunningService {
  readonly kind: BlueprintKind;
  /** The unit of its process. */
  readonly unit: string | undefined;
  /** Its other units, such as local proxies and a database's etcd. */
  readonly helpers: readonly string[];
}

/** Values of `oom_score_adj`, which adds thousandths of the host's memory to a process's size (proc(5)). */
export const scores = {
  /** Not -1000: a protected process that takes most of the memory must not outlast all of the host's programs. */
  protected: -500,
  usual: 0,
  /** Not 1000, so that a later agent can tell this mark from what a unit sets itself. */
  grown: 999,
} as const;

/** By their names, because they also run before their service is in force. */
const applicationUnits = /^shoal-(app|container|surge|task|prepare|check)-/;
const ownUnits = ['shoal-agent.service', 'shoal-controller.service'];
const replaceableKinds: readonly BlueprintKind[] = ['gateway', 'identity-server', 'login-proxy'];

/** Undefined for the units of other programs, and of blueprints that don't declare what they are. */
export function roleOf(unit: string, services: readonly RunningService[]): Role | undefined {
  if (applicationUnits.test(unit)) return 'application';
  if (ownUnits.includes(unit)) return 'essential';
  const isIt = (name: string | undefined): boolean => name === unit || `${name}.service` === unit;
  const known = services.filter(({ kind }) => kind !== 'other');
  const kind = known.find((service) => isIt(service.unit))?.kind;
  if (kind === undefined) return known.some(({ helpers }) => helpers.some(isIt)) ? 'essential' : undefined;
  if (isApplication(kind)) return 'application';
  return replaceableKinds.includes(kind) ? 'replaceable' : 'essential';
}

/** Who pays if memory runs out now. */
export interface Ranking {
  /** The application to stop. Undefined: none is to blame, so the kernel chooses. */
  readonly culprit: string | undefined;
  /** One of `scores` for each unit. */
  readonly scores: ReadonlyMap<string, number>;
}

/** `growth`: bytes by unit, and of `otherPrograms`. Less than `leastBytes` is no growth. */
export function rank(
  roles: ReadonlyMap<string, Role>,
  growth: ReadonlyMap<string, number>,
  leastBytes: number,
): Ranking {
  const grown = [...growth].filter(([, bytes]) => bytes >= leastBytes).toSorted(([, a], [, b]) => b - a);
  // Stopping an application wouldn't end the leak of a program that grew more. But it can make room for a database.
  const [top = otherPrograms] = grown.find(([unit]) => roles.get(unit) !== 'essential') ?? [];
  const scoreOf = (unit: string, role: Role): number => {
    if (role === 'application') return unit === top ? scores.grown : scores.usual;
    return unit === top ? scores.usual : scores.protected;
  };
  return {
    culprit: roles.get(top) === 'application' ? top : undefined,
    scores: new Map([...roles].map(([unit, role]) => [unit, scoreOf(unit, role)])),
  };
}

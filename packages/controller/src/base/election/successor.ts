import { ShoalError } from '@shoal/common';
import type { Member } from '../roster/roster.js';

/** 0 for a controller without problems. */
function handicap({ problem, clockOffsetMs }: Pick<Member, 'problem' | 'clockOffsetMs'>): number {
  if (problem !== undefined) return 2;
  return clockOffsetMs === 0 ? 0 : 1;
}

/** How long a controller leaves the election to better ones, ms. `next`: the last leader's choice. */
export function campaignDelay(self: Member, next: string | undefined): number {
  if (next === self.name) return 0;
  return 1000 * handicap(self) + (next === undefined ? 0 : 4000);
}

/** @throws ShoalError `controller-not-found` */
export function memberNamed<T extends Member>(members: readonly T[], name: string): T {
  const member = members.find((one) => one.name === name);
  if (member !== undefined) return member;
  throw new ShoalError('controller-not-found', `No such controller: "${name}"`, {
    hint: `The controllers are ${members.map((one) => one.name).join(', ')}.`,
  });
}

/**
 * The controller that should lead after `leader`: `to`, or the next running one by name that has no problems.
 * @throws ShoalError `controller-not-found`, `controller-no-successor`
 */
export function chooseSuccessor(members: readonly Member[], leader: string, to?: string): string {
  const inTurn = [
    ...members.filter(({ name }) => name > leader),
    ...members.filter(({ name }) => name < leader),
  ];
  const candidates = to === undefined ? inTurn : [memberNamed(members, to)];
  const [best] = candidates.filter(({ alive }) => alive).sort((a, b) => handicap(a) - handicap(b));
  if (best !== undefined) return best.name;
  const why = to === undefined ? 'No other controller is running' : `Controller ${to} isn't running`;
  throw new ShoalError('controller-no-successor', `${why}, so ${leader} keeps leading`, {
    hint: 'List the controllers: shoal controller ls',
  });
}

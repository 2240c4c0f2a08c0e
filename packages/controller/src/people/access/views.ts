import type { SessionView, UserView } from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import { hasFactor } from './factor-record.js';
import { rightsOf } from './rights.js';
import { endOf, type Session } from './sessions.js';
import type { User } from './users.js';

/** A user without any secrets. `hasLink`: a valid link to set a password exists. */
export function userView(user: User, hasLink = false): UserView {
  return {
    name: user.name,
    ...rightsOf(user),
    state: stateOf(user, hasLink),
    provider: user.provider?.issuer ?? null,
    hasSecondFactor: hasFactor(user.secondFactor),
    createdAt: user.createdAt,
    lastLoginAt: user.lastLoginAt ?? null,
  };
}

function stateOf({ disabled, password, provider }: User, hasLink: boolean): UserView['state'] {
  if (disabled) return 'disabled';
  if (password !== undefined || provider !== undefined) return 'active';
  return hasLink ? 'invited' : 'link-expired';
}

/** The start of a session's id, which is enough to tell a user's sessions apart. */
export function shortId({ id }: Session): string {
  return id.slice(0, 12);
}

/** A session as `caller` sees it. */
export function sessionView(session: Session, caller: Actor): SessionView {
  const { user, kind, address = '', client = '', createdAt, usedAt } = session;
  return {
    id: shortId(session),
    user,
    kind,
    address,
    client: kind === 'browser' ? browserName(client) : client,
    createdAt,
    usedAt,
    expiresAt: endOf(session),
    isCurrent: session.id === caller.credential?.id,
  };
}

// The order matters: browsers also name those that they are based on.
const browsers = { Edge: /Edg\w*\//, Firefox: /Firefox|FxiOS/, Chrome: /Chrome|CriOS/, Safari: /Safari/ };
const systems = {
  Android: /Android/,
  iOS: /iPhone|iPad/,
  Windows: /Windows/,
  macOS: /Mac OS/,
  Linux: /Linux/,
};

function browserName(userAgent: string): string {
  const [browser, system] = [browsers, systems].map(
    (patterns) => Object.entries(patterns).find(([, pattern]) => pattern.test(userAgent))?.[0],
  );
  if (browser === undefined) return userAgent.slice(0, 60);
  return system === undefined ? browser : `${browser} on ${system}`;
}

import { plainText, type Rights, ShoalError } from '@shoal/common';
import { byController } from '../../base/callers/actor.js';
import { auditWrite } from '../../records/audit/audit.js';
import { checkRights, rightsOf, sameRights, withRights } from '../access/rights.js';
import { hashOf } from '../access/secrets.js';
import { checkUserName } from '../access/user-name.js';
import type { User } from '../access/users.js';
import { LeftOut, rightsFromClaim } from './claims.js';
import type { SsoDeps } from './deps.js';
import type { ProviderLogin } from './provider.js';
import type { SsoSettings } from './settings.js';

/** Local names have no colon, so nobody can pose as a local user by choosing a name at the provider. */
function userNameOf(claim: unknown): string | undefined {
  if (typeof claim !== 'string') return undefined;
  const words = claim.match(/[\p{L}\p{M}\p{N}\p{Join_Control}._@+'-]+/gu) ?? [];
  try {
    return `sso:${checkUserName([...words.join('.')].slice(0, 50).join(''))}`;
  } catch {
    return undefined;
  }
}

/** @throws ShoalError `sso-no-role`, with what the provider sent */
export function requireRights(name: string, roles: unknown, settings: SsoSettings): Rights {
  const rights = rightsFromClaim(roles, settings);
  if (rights !== undefined) return checkRights(rights);
  const sent = roles instanceof LeftOut ? roles.text : JSON.stringify(roles);
  const found = plainText(sent ?? 'missing', 500);
  throw new ShoalError('sso-no-role', `${name} has no role: the claim ${settings.roleClaim} is ${found}`);
}

/** Stores the rights that the provider gives a user now, and records a change. */
export function updateRights({ users, now }: SsoDeps, user: User, rights: Rights): Promise<User> {
  const input = { name: user.name, ...rights, before: rightsOf(user) };
  const record = auditWrite({
    at: now(),
    actor: byController,
    operation: 'sso.set-role',
    input,
    outcome: 'ok',
  });
  const change = (present: User) => (sameRights(present, rights) ? undefined : withRights(present, rights));
  return users.update(user, change, { writes: [record] });
}

/**
 * The user for a login, found by issuer and subject. The first login creates it, with a name that then stays.
 *
 * @throws ShoalError `sso-no-role`, `sso-user-disabled`
 */
export async function admit(deps: SsoDeps, login: ProviderLogin): Promise<User> {
  const { settings, users, now } = deps;
  const provider = { issuer: settings.issuer, subject: login.grant.subject };
  const known = await users.byProvider(provider);
  const suffix = hashOf(JSON.stringify(provider)).slice(0, 8);
  const wanted = known?.name ?? userNameOf(login.name) ?? `sso:user-${suffix}`;
  if (known?.disabled) throw new ShoalError('sso-user-disabled', `User ${wanted} is disabled`);
  const rights = requireRights(wanted, login.roles, settings);
  if (known !== undefined) return updateRights(deps, known, rights);
  const name = (await users.get(wanted)) === undefined ? wanted : `${wanted}-${suffix}`;
  const input = { name, ...rights, ...provider };
  const record = auditWrite({
    at: now(),
    actor: byController,
    operation: 'sso.add-user',
    input,
    outcome: 'ok',
  });
  return users.create({ name, ...rights, provider, createdAt: now() }, { writes: [record] });
}

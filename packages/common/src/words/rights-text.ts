import { scopeText } from '../api/scope.js';
import type { ProgramRights } from '../api/views/operation-views.js';
import type { UserView } from '../api/views/user-views.js';

/** `admin`, or `operator (location berlin; services api, web)`. */
export function rightsText({ role, scope, blueprints }: ProgramRights): string {
  const text = scope === undefined ? role : `${role} (${scopeText(scope)})`;
  return blueprints === undefined ? text : `${text} with blueprints ${blueprints.join(', ')}`;
}

/** How a user logs in. */
export function loginText({ provider, hasSecondFactor }: UserView): string {
  if (provider !== null) return 'single sign-on';
  return hasSecondFactor ? 'two factors' : 'password';
}

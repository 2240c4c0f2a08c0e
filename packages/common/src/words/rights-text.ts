import { scopeText } from '../api/scope.js';
import type { Rights } from '../api/views/operation-views.js';
import type { UserView } from '../api/views/user-views.js';

/** `admin`, or `operator (location berlin; services api, web)`. */
export function rightsText({ role, scope }: Rights): string {
  return scope === undefined ? role : `${role} (${scopeText(scope)})`;
}

/** How a user logs in. */
export function loginText({ provider, hasSecondFactor }: UserView): string {
  if (provider !== null) return 'single sign-on';
  return hasSecondFactor ? 'two factors' : 'password';
}

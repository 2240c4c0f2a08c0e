import { scopeText } from '../api/scope.js';
import type { Rights } from '../api/views/operation-views.js';

/** `admin`, or `operator (site berlin; services api, web)`. */
export function rightsText({ role, scope }: Rights): string {
  return scope === undefined ? role : `${role} (${scopeText(scope)})`;
}

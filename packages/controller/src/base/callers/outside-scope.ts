import { ShoalError, scopeText } from '@shoal/common';
import type { Actor } from './actor.js';

/** Who is limited, and to what. */
export type Caller = Pick<Actor, 'name' | 'scope'>;

/** The refusal of a request that reaches beyond the caller's scope. `what`: the part that is outside. */
export function outsideScope(
  { name, scope }: Caller,
  what: string,
  hint = 'Ask someone whose scope includes it, or ask an administrator to extend yours.',
): ShoalError {
  return new ShoalError('outside-scope', `Outside the scope of ${name} (${scopeText(scope)}): ${what}`, {
    hint,
  });
}

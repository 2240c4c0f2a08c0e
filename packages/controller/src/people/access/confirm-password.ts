import { ShoalError } from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import type { Login } from './login.js';
import type { User } from './users.js';

/**
 * Checks the password of a user who is logged in, within the rate limits of logins.
 * @throws ShoalError `permission_denied`, because `unauthenticated` would mean that the session has ended
 */
export async function confirmPassword(
  checkLogin: Login,
  user: User,
  password: string,
  actor: Actor,
): Promise<void> {
  await checkLogin(user.name, password, actor.address ?? '').catch((thrown: unknown) => {
    if (ShoalError.from(thrown).reason !== 'login-wrong') throw thrown;
    throw new ShoalError('password-wrong', 'Wrong password');
  });
}

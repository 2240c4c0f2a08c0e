import { scryptSync } from 'node:crypto';
import type { Rights } from '@shoal/common';
import type { RunningController } from './controller.js';
import type { PasswordHash } from './people/access/password.js';
import { certificateOf } from './people/cli-login.test.support.js';
import type { AdminCredentials } from './records/cluster/credentials-file.js';

export type { AdminCredentials };

/** The password of all users from `loggedIn`. */
export const password = 'seven herrings in a row';
/** The hash takes almost no work, because tests prove the password hundreds of times. */
const work = { cost: 16, blockSize: 8, parallelization: 1 };
const hash = scryptSync(password, '', 32, work).toString('base64');
const hashed: PasswordHash = { algorithm: 'scrypt', ...work, salt: '', hash };

/** Logs a user in, in a browser and on the command line. Creates the user first if needed. */
export async function loggedIn(
  controller: RunningController,
  name: string,
  rights: Rights,
): Promise<{ readonly cookie: string; readonly certificate: AdminCredentials }> {
  const { users, sessions } = controller.parts;
  const user =
    (await users.get(name)) ??
    (await users.create({ name, ...rights, password: hashed, createdAt: Date.now() }));
  const { secret } = await sessions.create(user, { kind: 'browser' });
  return { cookie: secret, certificate: await certificateOf(controller, user) };
}

export { FakeProvider } from './people/sso/fake-provider.test.support.js';

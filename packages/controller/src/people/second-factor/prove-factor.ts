import type { FactorChallengeView, FactorKind, FactorProof, WebAuthnData } from '@shoal/common';
import { noFactors } from '../access/factor-record.js';
import { newSecret } from '../access/secrets.js';
import type { User } from '../access/users.js';
import { checkAppCode, countAttempt, isAppCode, plainCode } from './app-codes.js';
import { changeFactors, type FactorDeps, openSecret } from './factor-records.js';
import { challengeMs, passkeyOrigin, passkeyRefused, signingOptions, verifySignature } from './passkeys.js';
import { withoutRecoveryCode } from './recovery-codes.js';

/** Open challenges per user, for logins in several browsers at once. */
const mostChallenges = 5;

/** What proved the second factor. */
export type UsedFactor = FactorKind | 'recovery-code';

/** How this user can prove the second factor, with a new challenge for passkeys. */
export async function newChallenge(deps: FactorDeps, user: User): Promise<FactorChallengeView> {
  const { url } = deps.consoleAddress;
  const { app, passkeys } = user.secondFactor ?? noFactors;
  const challenge = { value: newSecret(), expiresAt: deps.now() + challengeMs };
  const passkey = await signingOptions(url, passkeys, challenge.value);
  if (passkey !== null) {
    await changeFactors(deps.users, user, (record) => ({
      ...record,
      challenges: [...record.challenges, challenge].slice(-mostChallenges),
    }));
  }
  return { hasApp: app !== undefined, passkey, passkeyOrigin: passkeyOrigin(url) };
}

/**
 * Checks a proof and uses it up. Returns undefined if the request contains none.
 * @throws ShoalError `permission_denied`, `resource_exhausted`
 */
export async function proveFactor(
  deps: FactorDeps,
  user: User,
  { code, passkey }: FactorProof,
): Promise<UsedFactor | undefined> {
  if (passkey !== undefined) return provePasskey(deps, user, passkey);
  return code === undefined ? undefined : proveCode(deps, user, plainCode(code));
}

async function proveCode(deps: FactorDeps, user: User, code: string): Promise<UsedFactor> {
  const { users, sealingKey, now } = deps;
  await changeFactors(users, user, (record) => {
    if (record.app === undefined || !isAppCode(code)) {
      const recoveryHashes = withoutRecoveryCode(record.recoveryHashes, code);
      return { ...record, recoveryHashes, failures: undefined };
    }
    const failures = countAttempt(record.failures, now());
    const checked = checkAppCode(
      record.app,
      openSecret(sealingKey, user, record.app.sealedSecret),
      code,
      now(),
    );
    return { ...record, ...checked, failures: checked.refusal === undefined ? undefined : failures };
  });
  return isAppCode(code) ? 'app' : 'recovery-code';
}

async function provePasskey(deps: FactorDeps, user: User, data: WebAuthnData): Promise<UsedFactor> {
  const { url } = deps.consoleAddress;
  const { passkey, challenge } = await verifySignature(url, data, user.secondFactor?.passkeys ?? []);
  const usedAt = deps.now();
  await changeFactors(deps.users, user, (record) => {
    const open = record.challenges.find(({ value, expiresAt }) => value === challenge && usedAt < expiresAt);
    if (open === undefined || !record.passkeys.some(({ id }) => id === passkey.id)) throw passkeyRefused(url);
    return {
      ...record,
      passkeys: record.passkeys.map((other) => (other.id === passkey.id ? { ...passkey, usedAt } : other)),
      challenges: record.challenges.filter((other) => other !== open),
      failures: undefined,
    };
  });
  return 'passkey';
}

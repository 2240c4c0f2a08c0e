import { randomBytes } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { type FactorProof, type FactorSetupView, type NewFactor, plainText, ShoalError } from '@shoal/common';
import { type FactorRecord, hasFactor, noFactors, type PendingFactor } from '../access/factor-record.js';
import { newSecret } from '../access/secrets.js';
import type { User } from '../access/users.js';
import { checkAppCode, countAttempt, newAppSecret, plainCode } from './app-codes.js';
import { changeFactors, type FactorDeps, openSecret, sealSecret } from './factor-records.js';
import { creationOptions, verifyCreation } from './passkeys.js';
import { newRecoveryCodes } from './recovery-codes.js';

const setupMs = 10 * 60_000;
const mostPasskeys = 10;
const defaultLabels = { app: 'Authenticator app', passkey: 'Passkey' } as const;

function setupExpired(): ShoalError {
  return new ShoalError('second-factor-setup-expired', 'This setup has expired or was replaced', {
    hint: 'Cancel, and start again.',
  });
}

/** Starts to add a factor for a user whose identity was just checked. It counts once it is confirmed. */
export async function beginFactor(
  deps: FactorDeps,
  user: User,
  { kind, label = '' }: NewFactor,
): Promise<FactorSetupView> {
  const common = {
    label: plainText(label, 64).trim() || defaultLabels[kind],
    expiresAt: deps.now() + setupMs,
  };
  const store = (pending: PendingFactor) =>
    changeFactors(deps.users, user, (record) => {
      // The password alone was enough only while there was no factor.
      if (hasFactor(record) && !hasFactor(user.secondFactor)) throw setupExpired();
      return { ...record, pending };
    });
  if (kind === 'app') {
    const app = newAppSecret(deps.clusterName, user.name);
    await store({ ...common, kind, sealedSecret: sealSecret(deps.sealingKey, user, app.secret) });
    return { app, passkey: null };
  }
  const { passkeys } = user.secondFactor ?? noFactors;
  if (passkeys.length >= mostPasskeys) {
    throw new ShoalError(
      'passkeys-too-many',
      `You already have ${mostPasskeys} passkeys, which is the limit`,
      {
        hint: 'Remove one first.',
      },
    );
  }
  const challenge = newSecret();
  const passkey = await creationOptions(deps.consoleAddress.url, user.name, passkeys, challenge);
  await store({ ...common, kind, challenge });
  return { app: null, passkey };
}

/**
 * Adds the pending factor if the proof comes from it. Returns recovery codes if it is the first.
 * @throws ShoalError `failed_precondition`, `permission_denied`, `resource_exhausted`
 */
export async function confirmFactor(
  deps: FactorDeps,
  user: User,
  proof: FactorProof,
): Promise<{ readonly user: User; readonly recoveryCodes: readonly string[] }> {
  const now = deps.now();
  const pending = user.secondFactor?.pending;
  if (pending === undefined || now >= pending.expiresAt) throw setupExpired();
  const add = await additionOf(deps, user, pending, proof);
  const { codes, hashes } = newRecoveryCodes();
  const { secondFactor = noFactors } = await changeFactors(deps.users, user, (record) => {
    if (!isDeepStrictEqual(record.pending, pending)) throw setupExpired();
    const failures = pending.kind === 'app' ? countAttempt(record.failures, now) : undefined;
    const added = add(record);
    if (ShoalError.is(added)) return { ...record, failures, refusal: added };
    const recoveryHashes = hasFactor(record) ? record.recoveryHashes : hashes;
    return { ...added, recoveryHashes, pending: undefined, failures: undefined };
  });
  const isFirst = isDeepStrictEqual(secondFactor.recoveryHashes, hashes);
  return { user: { ...user, secondFactor }, recoveryCodes: isFirst ? codes : [] };
}

/** Checks the proof. The returned function adds the factor to a record, or returns why a code is wrong. */
async function additionOf(
  { sealingKey, consoleAddress, now }: FactorDeps,
  user: User,
  pending: PendingFactor,
  { code = '', passkey }: FactorProof,
): Promise<(record: FactorRecord) => FactorRecord | ShoalError> {
  const { kind, label } = pending;
  const view = { id: randomBytes(8).toString('hex'), kind, label, createdAt: now(), usedAt: null };
  if (pending.kind === 'passkey') {
    const credential = await verifyCreation(consoleAddress.url, passkey, pending.challenge);
    return (record) => ({ ...record, passkeys: [...record.passkeys, { ...view, ...credential }] });
  }
  const { sealedSecret } = pending;
  const unused = { ...view, sealedSecret, lastStep: 0, earlySteps: [] };
  const secret = openSecret(sealingKey, user, sealedSecret);
  const { app, refusal } = checkAppCode(unused, secret, plainCode(code), now());
  return (record) => refusal ?? { ...record, app };
}

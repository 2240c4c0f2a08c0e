import { doubledWait, type FactorSetupView, ShoalError } from '@shoal/common';
import { Secret, TOTP } from 'otpauth';
import type { FactorRecord, StoredApp } from '../access/factor-record.js';

const stepMs = 30_000;
/** The previous and the next code are also accepted: typing takes time, and clocks differ a little. */
const acceptedSteps = 1;
/** A wrong clock is recognized up to this far. */
const searchedSteps = 20;
const freeFailures = 5;
const longestWaitMs = 3_600_000;

/** A new secret of 160 bits, with the parameters that all apps support: SHA-1, 6 digits, 30 seconds. */
export function newAppSecret(cluster: string, user: string): NonNullable<FactorSetupView['app']> {
  const secret = new Secret({ size: 20 });
  const issuer = cluster === 'shoal' ? 'Shoal' : `Shoal ${cluster}`;
  return { secret: secret.base32, uri: new TOTP({ issuer, label: user, secret }).toString() };
}

/** A typed or pasted code in its plain form: no spaces, dashes, invisible or full-width characters. */
export function plainCode(typed: string): string {
  return typed
    .normalize('NFKC')
    .replaceAll(/[\s\p{Pd}\p{Cf}]/gu, '')
    .toUpperCase();
}

/** Whether a plain code looks like one from an app. */
export function isAppCode(code: string): boolean {
  return /^[0-9]{6}$/.test(code);
}

/** Checks a plain code. The returned app must be stored, also if there is a refusal. */
export function checkAppCode(
  app: StoredApp,
  secret: string,
  code: string,
  now: number,
): { readonly app: StoredApp; readonly refusal?: ShoalError } {
  const offset = isAppCode(code)
    ? new TOTP({ secret }).validate({ token: code, timestamp: now, window: searchedSteps })
    : null;
  if (offset === null) {
    const hint = 'Enter the six digits that your authenticator app shows for Shoal.';
    return { app, refusal: new ShoalError('second-factor-wrong', 'Wrong code', { hint }) };
  }
  const current = Math.floor(now / stepMs);
  const step = current + offset;
  if (Math.abs(offset) > acceptedSteps) {
    // Otherwise the message would tell someone who guesses when this code becomes valid.
    const earlySteps = [...new Set([...app.earlySteps, step])].filter((s) => s >= current - acceptedSteps);
    return { app: { ...app, earlySteps }, refusal: wrongClock(offset, now) };
  }
  if (step <= app.lastStep || app.earlySteps.includes(step)) {
    const hint = 'Each code works once. Wait for the next one.';
    return { app, refusal: new ShoalError('second-factor-used', 'This code was already used', { hint }) };
  }
  return { app: { ...app, lastStep: step, usedAt: now } };
}

function wrongClock(offset: number, now: number): ShoalError {
  const minutes = Math.round((Math.abs(offset) * stepMs) / 60_000);
  const difference = `about ${minutes} ${minutes === 1 ? 'minute' : 'minutes'}`;
  const message =
    offset > 0
      ? `Your device's clock is ${difference} ahead of the controller's`
      : `The code has expired, or your device's clock is ${difference} behind the controller's`;
  const time = new Date(now).toISOString().slice(11, 19);
  return new ShoalError('second-factor-clock', message, {
    hint: `The controller's time is ${time} UTC. Correct the clock that is wrong, then enter a new code.`,
  });
}

/**
 * Counts an attempt as failed, until a success clears the count. After five in a row, the next must wait 30
 * seconds, and each further one twice as long, up to an hour.
 *
 * @throws ShoalError `resource_exhausted` if it is too early
 */
export function countAttempt(failures: FactorRecord['failures'], now: number): FactorRecord['failures'] {
  const { count, at } = failures ?? { count: 0, at: now };
  const delay = count < freeFailures ? 0 : doubledWait(stepMs, count - freeFailures, longestWaitMs);
  // A clock that was set far back must not extend the wait.
  if (Math.abs(now - at) >= delay) return { count: count + 1, at: now };
  throw new ShoalError('second-factor-rate-limited', 'Too many wrong codes', {
    hint: `Try again in ${Math.ceil((at + delay - now) / 1000)} seconds. Passkeys and recovery codes still work.`,
  });
}

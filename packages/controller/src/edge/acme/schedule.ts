import {
  type AcmeFailure,
  type AcmeView,
  clockOffsetLimitMs,
  clockOffsetText,
  doubledWait,
} from '@shoal/common';
import type { Issued } from './check-issued.js';
import type { OrderSettings } from './order-settings.js';

/** A wait by the local clock. It has its start, so that a clock that is set back doesn't extend it. */
export interface Wait {
  readonly since: number;
  readonly ms: number;
}

/** A window for renewal, by the CA's clock. */
export interface Window {
  readonly start: number;
  readonly end: number;
}

/** How a certificate is renewed, key `acme/renewals/<name>`. Times are in ms since the epoch. */
export interface Renewal {
  readonly name: string;
  readonly settings: OrderSettings;
  readonly issued: Issued;
  /** How the version before was ordered, in case it is restored. */
  readonly previous?: { readonly serial: string; readonly settings: OrderSettings };
  /** By the local clock. */
  readonly receivedAt: number;
  /** How far the local clock was ahead of the CA's at the last contact. */
  readonly clockAheadMs: number;
  /** Until the CA is asked again for its advice and its time. */
  readonly check: Wait;
  /** The CA's advice, and the random time in it. */
  readonly advice?: Window & { readonly at: number };
  /** Set while a controller renews it. */
  readonly claim?: Wait | undefined;
  /** Failed attempts since the last success. */
  readonly failures: number;
  readonly lastFailure?: AcmeFailure & { readonly retryAfterMs: number };
}

/** What a CA answered when it was asked for advice. */
export interface Advice {
  /** Undefined: it has none. */
  readonly window: Window | undefined;
  /** 0: not given. */
  readonly retryAfterMs: number;
  readonly clockAheadMs: number;
}

const minute = 60_000;
const hour = 60 * minute;

/** How long a claim keeps other controllers from renewing. */
export const claimMs: number = hour;

/** When a wait ends. One that starts in the future has ended, because the clock was set back. */
export function endOf({ since, ms }: Wait, now: number): number {
  return since > now + minute ? now : since + ms;
}

/** Whether a controller is renewing it. */
export function isClaimed({ claim }: Renewal, now: number): boolean {
  return claim !== undefined && endOf(claim, now) > now;
}

/** Until when the CA has asked not to retry, at most a week. In the past if it hasn't. */
export function blockedUntil({ lastFailure }: Renewal, now: number): number {
  if (lastFailure === undefined) return 0;
  return endOf({ since: lastFailure.at, ms: Math.min(lastFailure.retryAfterMs, 7 * 24 * hour) }, now);
}

/** When to renew or retry, by the local clock. */
export function nextAttemptAt(renewal: Renewal, now: number): number {
  const { issued, advice, failures, lastFailure, receivedAt, clockAheadMs } = renewal;
  if (lastFailure !== undefined) {
    // Let's Encrypt allows one failed validation of a name every 12 minutes.
    const ms = doubledWait(15 * minute, failures - 1, 6 * hour);
    return Math.max(endOf({ since: lastFailure.at, ms }, now), blockedUntil(renewal, now));
  }
  const lifetime = issued.notAfter - issued.notBefore;
  const planned = Math.min(advice?.at ?? issued.notAfter - lifetime / 3, issued.notAfter - lifetime / 10);
  // Prevents a loop if the CA advises renewing every new certificate.
  const earliest = endOf({ since: receivedAt, ms: Math.min(hour, lifetime / 3) }, now);
  return Math.round(Math.max(planned + clockAheadMs, earliest));
}

/** For a certificate that was just received. The CA is asked for advice at once. */
export function newRenewal(
  { name, settings }: Pick<Renewal, 'name' | 'settings'>,
  issued: Issued,
  clockAheadMs: number,
  now: number,
): Renewal {
  return { name, settings, issued, receivedAt: now, clockAheadMs, check: { since: now, ms: 0 }, failures: 0 };
}

/** A new renewal that remembers the settings of the one that it replaces. */
export function replacing(present: Renewal | undefined, next: Renewal): Renewal {
  if (present === undefined) return next;
  return { ...next, previous: { serial: present.issued.serial, settings: present.settings } };
}

/** After an earlier certificate was restored. It is renewed as it was ordered. */
export function afterRestore(present: Renewal, issued: Issued, now: number): Renewal {
  const { name, previous, clockAheadMs } = present;
  const { settings } = previous?.serial === issued.serial ? previous : present;
  return replacing(present, newRenewal({ name, settings }, issued, clockAheadMs, now));
}

/** After the CA was asked for advice; undefined: it didn't answer. `random`: from 0 to 1. */
export function afterCheck(
  renewal: Renewal,
  answer: Advice | undefined,
  now: number,
  random: number,
): Renewal {
  if (answer === undefined) return { ...renewal, check: { since: now, ms: hour } };
  const { window, retryAfterMs, clockAheadMs } = answer;
  const ms = Math.min(Math.max(retryAfterMs || 6 * hour, minute), 24 * hour);
  const checked = { ...renewal, clockAheadMs, check: { since: now, ms } };
  const { advice } = renewal;
  if (window === undefined || (window.start === advice?.start && window.end === advice.end)) return checked;
  return { ...checked, advice: { ...window, at: window.start + random * (window.end - window.start) } };
}

/** After a failed attempt. `retryAfterMs`: how long the CA asks to wait. */
export function afterFailure(renewal: Renewal, failure: AcmeFailure, retryAfterMs = 0): Renewal {
  const failures = renewal.failures + 1;
  return { ...renewal, claim: undefined, failures, lastFailure: { ...failure, retryAfterMs } };
}

/** A sentence about a wrong clock; undefined if it agrees with the CA's. */
export function clockWarning(clockAheadMs: number): string | undefined {
  if (Math.abs(clockAheadMs) <= clockOffsetLimitMs) return undefined;
  return `The controller's clock is ${clockOffsetText(clockAheadMs)} the CA's clock`;
}

/** What users see of a renewal. */
export function viewOfRenewal(renewal: Renewal, now: number): AcmeView {
  const { settings, failures, lastFailure: failure } = renewal;
  const clock = clockWarning(renewal.clockAheadMs);
  return {
    directory: settings.directory,
    hosts: settings.hosts,
    challenge: settings.dnsProvider === undefined ? 'http-01' : 'dns-01',
    dnsProvider: settings.dnsProvider ?? '',
    state: isClaimed(renewal, now) ? 'ordering' : failures > 0 ? 'failing' : 'scheduled',
    nextAttemptAt: nextAttemptAt(renewal, now),
    advised: renewal.advice !== undefined,
    failures,
    lastFailure: failure
      ? { at: failure.at, reason: failure.reason, message: failure.message, hint: failure.hint }
      : null,
    ...(clock && { clockWarning: clock }),
  };
}

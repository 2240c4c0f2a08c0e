import { securityLevel } from './cloudflare-api.js';
import { type Attempt, type Provider, Refusal } from './provider.js';
import type { CloudflareSettings } from './settings.js';

const underAttack = 'under_attack';

/** Sets a zone's security level to "under attack", and restores the previous one. */
export function createCloudflare(zone: CloudflareSettings): Provider {
  return {
    id: `cloudflare ${zone.zone}`,
    name: zone.name,
    kind: 'cloudflare',
    async align(attempt) {
      const level = await securityLevel(zone, attempt);
      await (attempt.attack === null ? restore : raise)(zone, level, attempt);
      return true;
    },
  };
}

async function raise(zone: CloudflareSettings, level: string, attempt: Attempt): Promise<void> {
  const { change, remember, report, checkActive } = attempt;
  if (change?.phase === 'left-alone') return;
  const isRaised = level === underAttack;
  if (change === undefined ? isRaised : change.phase === 'on' && !isRaised) {
    await remember({ phase: 'left-alone' });
    return report(`is left alone: someone else set its security level to ${level}`);
  }
  if (change?.phase === 'on') return;
  // If it is raised, an earlier request arrived, but its answer didn't.
  const previous = isRaised ? (change?.previous ?? level) : level;
  if (!isRaised) {
    await remember({ phase: 'requested', previous });
    checkActive();
    await securityLevel(zone, attempt, underAttack).catch(async (thrown: unknown) => {
      // Otherwise a level that a person sets instead would count as Shoal's. An earlier request may still arrive.
      if (thrown instanceof Refusal && change === undefined) await remember(undefined);
      throw thrown;
    });
    await verify(zone, underAttack, attempt);
  }
  await remember({ phase: 'on', previous });
  report(`is switched on; its security level was ${previous}`);
}

async function restore(zone: CloudflareSettings, level: string, attempt: Attempt): Promise<void> {
  const { change, remember, report, checkActive } = attempt;
  if (change === undefined) return;
  const { previous } = change;
  if (previous === undefined) return remember(undefined);
  if (level === underAttack) {
    // If the answer is lost, the next flood must not take the restored level for someone else's change.
    // A full disk doesn't prevent switching off.
    await remember({ phase: 'requested', previous }).catch(() => undefined);
    checkActive();
    await securityLevel(zone, attempt, previous);
    await verify(zone, previous, attempt);
  }
  await remember(undefined);
  if (level === underAttack || level === previous)
    report(`is switched off; its security level is ${previous} again`);
  else report(`is left alone: someone else set its security level to ${level}`);
}

async function verify(zone: CloudflareSettings, expected: string, attempt: Attempt): Promise<void> {
  const level = await securityLevel(zone, attempt);
  if (level !== expected)
    throw new Error(`Cloudflare accepted the security level ${expected}, but still reports ${level}`);
}

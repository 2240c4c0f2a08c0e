import {
  type AttackView,
  capitalized,
  listed,
  type ProtectionProviderView,
  type UnderAttackView,
  utcTime,
} from '@shoal/common';
import type { Condition } from '../../records/feature/condition.js';

export const alertCodes = {
  'flood-threshold-unused': 'warning',
  'provider-failing': 'warning',
  'provider-not-switched': 'critical',
  'under-attack': 'warning',
  'under-attack-paused': 'warning',
} as const;
export type ProtectionCondition = Condition<keyof typeof alertCodes>;

interface Trouble {
  /** Providers whose problem needs a person. */
  readonly failing: readonly ProtectionProviderView[];
  readonly isFlood: boolean;
  /** Services of the threshold that no node runs. */
  readonly missing: readonly string[];
}

function condition(
  code: ProtectionCondition['code'],
  text: string,
  name = 'under-attack',
): ProtectionCondition {
  return { code, subject: { kind: 'protection', name }, text, nodes: [] };
}

/** What people should know about under-attack mode, for alerts. */
export function underAttackConditions(
  view: UnderAttackView,
  { failing, isFlood, missing }: Trouble,
): ProtectionCondition[] {
  const conditions = failing.map(providerCondition);
  if (view.attack !== null) conditions.push(attackCondition(view.attack, view.providers));
  const pausedUntil = view.threshold?.pausedUntil ?? null;
  if (isFlood && pausedUntil !== null) {
    const text = `Requests are above the flood threshold, but under-attack mode was switched off by hand until ${utcTime(pausedUntil)}`;
    conditions.push(condition('under-attack-paused', text));
  }
  if (missing.length > 0) {
    const text = `No node runs ${listed(missing, 3)}, which underAttack.threshold.services in controller.yaml names`;
    conditions.push(condition('flood-threshold-unused', text));
  }
  return conditions;
}

/** Users with a scope see it too, so it has no figures. */
function attackCondition(
  { by, until }: AttackView,
  providers: readonly ProtectionProviderView[],
): ProtectionCondition {
  const on = providers.filter(({ state }) => state === 'on').map(({ name }) => name);
  const where = on.length > 0 ? `on at ${listed(on, 3)}` : 'requested';
  const why = by === null ? 'started by a flood, at least' : `started by ${by},`;
  return condition('under-attack', `Under-attack mode is ${where} (${why} until ${utcTime(until)})`);
}

function providerCondition({
  name,
  state,
  previousLevel,
  problem,
}: ProtectionProviderView): ProtectionCondition {
  const about = (code: ProtectionCondition['code'], what: string, more = ''): ProtectionCondition => ({
    ...condition(code, `Protection provider ${name} ${what}`, name),
    details: `${capitalized(problem ?? '')}${more}`,
  });
  if (state === 'switching-on') return about('provider-not-switched', "can't be switched on");
  if (state !== 'switching-off') return about('provider-failing', 'fails its check');
  const byHand =
    previousLevel === null
      ? ''
      : `. Meanwhile, set the security level to ${previousLevel} in Cloudflare's dashboard`;
  return about('provider-not-switched', "can't be switched off, so visitors may still be challenged", byHand);
}

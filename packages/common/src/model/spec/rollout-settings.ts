import { canonicalJson } from '../../wire/identity/canonical-json.js';
import type { RolloutPolicy, ServiceSpec, Spec } from './spec.js';

type Settings = Pick<Spec, 'services' | 'rollout'>;

function overrides({ services }: Settings, names: readonly string[]): ServiceSpec['rollout'][] {
  return names.map((name) => services[name]?.rollout ?? services[services[name]?.extends ?? '']?.rollout);
}

/** The services among `names` whose own `rollout` doesn't apply, because the others don't have the same. */
export function ignoredRolloutSettings(spec: Settings, names: readonly string[]): string[] {
  const own = overrides(spec, names);
  return own.every((one) => canonicalJson(one ?? null) === canonicalJson(own[0] ?? null))
    ? []
    : names.filter((_, index) => own[index]);
}

/** The settings for a change of these services: the spec's `rollout`, overridden by theirs if all have the same. */
export function rolloutSettings(spec: Settings | undefined, services: readonly string[] = []): RolloutPolicy {
  const general = spec?.rollout ?? {};
  const [own] = spec && ignoredRolloutSettings(spec, services).length === 0 ? overrides(spec, services) : [];
  if (own === undefined) return general;
  return {
    ...general,
    ...own,
    ...(own.canary && { canary: { ...general.canary, ...own.canary } }),
    ...(own.gate && { gate: { ...general.gate, ...own.gate } }),
    ...(own.rehearsal && { rehearsal: { ...general.rehearsal, ...own.rehearsal } }),
  };
}

/** Each `rollout` section of a spec, with its path. */
export function rolloutSections({ services, rollout }: Settings): [path: string[], RolloutPolicy][] {
  const sections: [string[], RolloutPolicy][] = rollout ? [[['rollout'], rollout]] : [];
  for (const [name, service] of Object.entries(services))
    if (service.rollout) sections.push([['services', name, 'rollout'], service.rollout]);
  return sections;
}

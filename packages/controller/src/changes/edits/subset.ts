import { type BlueprintSet, paramLayers, type RevisionImages, type Spec, withImplied } from '@shoal/common';
import { servicesBySecret } from '../../records/manifests/changed-secrets.js';
import type { RevisionContent, SecretVersions } from '../../records/manifests/manifests.js';

/** The services that a change is about. All others keep what they have in the revision that it starts from. */
export interface Subset {
  readonly services: readonly string[];
  readonly revision: number;
  readonly base: RevisionContent;
  /**
   * Only for a whole spec, which also settles what failed rollouts have left: the services that must stay as they are
   * nevertheless.
   */
  readonly held?: readonly string[];
}

/** These services, and those that extend them in one of the specs. */
export function withExtenders(names: readonly string[], ...specs: readonly Spec[]): string[] {
  const extenders = specs
    .flatMap(({ services }) => Object.entries(services))
    .filter(([, service]) => names.includes(service.extends ?? ''));
  return [...new Set([...names, ...extenders.map(([name]) => name)])];
}

/** `next`, but blueprints that other services use keep their version. */
export function keepBlueprints({ services, base }: Subset, next: BlueprintSet): BlueprintSet {
  const others = Object.entries(base.spec.services).filter(([name]) => !services.includes(name));
  const shared = new Set(others.map(([, { blueprint }]) => blueprint));
  return { get: (name) => (shared.has(name) ? base.blueprints : next).get(name), list: () => next.list() };
}

/**
 * The secrets of `next`, but those that other services use keep their version, as long as it `exists`. The `attached`
 * ones are part of the change, so only held services keep those.
 */
export function keepSecrets(
  { services, base, held = [] }: Subset,
  next: RevisionContent,
  exists: (name: string, version: string) => unknown,
  attached: { has(name: string): boolean } = new Set(),
): SecretVersions {
  const users = [...servicesBySecret(withImplied(next.spec, next.blueprints))];
  return Object.fromEntries(
    users.flatMap(([name, using]) => {
      const current = Object.hasOwn(base.secrets, name) ? base.secrets[name] : undefined;
      const keeps = (user: string) => (attached.has(name) ? held.includes(user) : !services.includes(user));
      const isKept = current && using.some(keeps) && exists(name, current);
      const version = isKept ? current : next.secrets[name];
      return version === undefined ? [] : [[name, version]];
    }),
  );
}

/** The pins of `next` for the subset, and the current ones for the rest. An inherited image has its owner's pin. */
export function keepImages(
  { services, base }: Subset,
  spec: Spec,
  next: RevisionImages = {},
): RevisionImages | undefined {
  const own = Object.entries(next).filter(([name]) => services.includes(name));
  const pins = new Map([...Object.entries(base.images ?? {}), ...own]);
  for (const name of services) {
    const service = spec.services[name];
    const parent = service?.extends ?? '';
    const inherited = pins.get(parent);
    if (!service || !inherited || service.params?.['image'] !== spec.services[parent]?.params?.['image'])
      continue;
    const hasOverrides = paramLayers(service).some(({ params }, index) => index > 0 && 'image' in params);
    pins.set(name, { ...(hasOverrides && pins.get(name)), ...inherited });
  }
  const isPinned = (name: string): boolean =>
    Object.hasOwn(spec.services, name) && (!services.includes(name) || Object.hasOwn(next, name));
  const kept = [...pins].filter(([name]) => isPinned(name));
  return kept.length === 0 ? undefined : Object.fromEntries(kept);
}

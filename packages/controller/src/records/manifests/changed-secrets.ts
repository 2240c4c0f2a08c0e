import { type SecretChange, type Spec, serviceSecrets } from '@shoal/common';

/** Secrets of the spec whose version has changed (versions by name). */
export function changedSecrets(
  spec: Spec,
  before: Readonly<Record<string, string>> = {},
  after: Readonly<Record<string, string>> = {},
): SecretChange[] {
  const users = servicesBySecret(spec);
  return Object.entries(after).flatMap(([name, version]) => {
    const old = before[name];
    if (old === undefined || old === version) return [];
    return [{ name, services: users.get(name) ?? [], before: old, after: version }];
  });
}

/** The services of the spec that use each secret, by its name. */
export function servicesBySecret(spec: Spec): ReadonlyMap<string, string[]> {
  const users = new Map<string, string[]>();
  for (const [service, definition] of Object.entries(spec.services)) {
    for (const { name } of serviceSecrets(definition)) {
      const own = users.get(name) ?? [];
      if (own.at(-1) !== service) own.push(service);
      users.set(name, own);
    }
  }
  return users;
}

import {
  type BlueprintSet,
  kindOf,
  type PlanSecret,
  type Spec,
  secretReferences,
  secretWarnings,
} from '@shoal/common';
import { servicesBySecret } from '../records/manifests/changed-secrets.js';
import { secretsOf } from '../records/vault/secrets.js';
import type { Vault } from '../records/vault/vault.js';

/** The part of a plan about secrets. */
export interface SecretPlan {
  readonly secrets: readonly PlanSecret[];
  readonly warnings: readonly string[];
}

/**
 * Secrets of the spec whose value has changed since `before` (versions by name), and warnings about their
 * use. `attached`: those that a file sets, which are listed also if they are new.
 */
export async function planSecrets(
  spec: Spec,
  blueprints: BlueprintSet,
  vault: Pick<Vault, 'newest'>,
  before: Readonly<Record<string, string>>,
  attached: ReadonlySet<string>,
): Promise<SecretPlan> {
  const renewed = secretsOf(spec).filter((name) =>
    before[name] === undefined ? attached.has(name) : before[name] !== vault.newest(name),
  );
  const users = servicesBySecret(spec);
  const secrets = renewed.map((name) => ({
    name,
    services: users.get(name) ?? [],
    ...(before[name] === undefined && { isNew: true }),
  }));
  const inUse = secrets.flatMap((secret) => passwordWarning(secret, spec, blueprints) ?? []);
  return { secrets, warnings: [...(await secretWarnings(spec, blueprints)), ...inUse] };
}

/** PostgreSQL can't accept a user's old and new password at once. */
function passwordWarning(
  { name, services, isNew }: PlanSecret,
  spec: Spec,
  blueprints: BlueprintSet,
): string | undefined {
  const database = services.find((service) => {
    const { blueprint = '', params } = spec.services[service] ?? {};
    const passwords =
      kindOf(blueprints.get(blueprint)) === 'sql-database'
        ? [...secretReferences([params?.['databases']])]
        : [];
    return passwords.some((one) => one.name === name);
  });
  const users = services.filter((service) => service !== database);
  if (isNew || database === undefined || users.length === 0) return undefined;
  return `The password ${name} is in use, so new connections from ${users.join(', ')} to ${database} will fail during the rollout. To avoid that, rotate it with the database's secondPassword.`;
}

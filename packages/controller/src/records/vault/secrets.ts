import type { Logger, RolloutView, SecretView, SerialQueue, Spec } from '@shoal/common';
import { resolveParams, runsOn, ShoalError, secretReferences, serviceSecrets } from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import { checkVersionBase } from '../../base/store/changed-meanwhile.js';
import { getJson, listJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store, Write } from '../../base/store/store.js';
import type { Manifests, NodePlace } from '../manifests/manifests.js';
import type { Revisions } from '../manifests/revisions.js';
import type { SecretHistory, Span } from './secret-history.js';
import type { SecretsInUse, Vault } from './vault.js';

/** Records that a revision uses this version of a secret, key `secret-uses/<name>/<revision>`. */
interface SecretUse {
  readonly revision: number;
  readonly version: string;
}

/** The services that use each secret, by its name. */
type Users = ReadonlyMap<string, SecretView['usedBy']>;

export interface SecretsDeps {
  readonly store: Store;
  readonly vault: Vault;
  readonly revisions: Revisions;
  readonly places: () => readonly NodePlace[];
  readonly manifests: Pick<Manifests, 'content'>;
  readonly history: SecretHistory;
  readonly secretsInUse: () => Promise<SecretsInUse>;
  /** Shared with commits, so that a version isn't deleted while a commit starts to use it. */
  readonly queue: SerialQueue;
  readonly logger: Logger;
}

/** Names of the secrets that a spec uses, without duplicates. */
export function secretsOf(spec: Spec): readonly string[] {
  const references = [
    ...Object.values(spec.services).flatMap(serviceSecrets),
    ...secretReferences(spec.offSite),
  ];
  return [...new Set(references.map(({ name }) => name))].sort();
}

/**
 * Newest versions of the secrets that a spec uses, by name.
 * @throws ShoalError `invalid_input` for an unknown secret
 */
export function newestSecrets(spec: Spec, vault: Pick<Vault, 'newest'>): Record<string, string> {
  const versions: Record<string, string> = {};
  for (const name of secretsOf(spec)) {
    const version = vault.newest(name);
    if (version === undefined) throw new ShoalError('spec-secret-missing', `Unknown secret "${name}"`);
    versions[name] = version;
  }
  return versions;
}

/** @throws ShoalError `failed_precondition` if a value that the revision needs was removed */
export function checkKept(
  versions: Readonly<Record<string, string>>,
  vault: Pick<Vault, 'value'>,
  revision: number,
): void {
  const gone = Object.entries(versions).filter(([name, version]) => vault.value(name, version) === undefined);
  if (gone.length === 0) return;
  const names = gone.map(([name]) => `"${name}"`).join(', ');
  throw new ShoalError(
    'secret-value-removed',
    `Revision ${revision} can't be restored: its value of secret ${names} was removed`,
    {
      hint: ({ pipe, apply }) =>
        `Set it, then ${apply} that spec again: shoal revision show ${revision}${pipe}`,
    },
  );
}

/** The writes that record which versions a revision uses. Those versions are kept as long as the revision. */
export function useWrites(versions: Readonly<Record<string, string>>, revision: number): Write[] {
  return Object.entries(versions).map(([name, version]) =>
    putJson(keys.secretUse(name, revision), { revision, version }),
  );
}

interface ChangeOptions {
  readonly basedOn?: string | undefined;
  /** Runs first in the queue, and may refuse. So only those who may replace a value can test a guess. */
  readonly check?: () => Promise<void>;
}

/** Sets, lists and removes secrets, and finds out which revisions use them. */
export class Secrets {
  readonly #deps: SecretsDeps;

  constructor(deps: SecretsDeps) {
    this.#deps = deps;
  }

  /** @throws ShoalError `changed-meanwhile` */
  set(
    name: string,
    value: string,
    actor: Actor,
    { basedOn, check }: ChangeOptions = {},
  ): Promise<SecretView> {
    const { vault, revisions, secretsInUse, queue, logger } = this.#deps;
    return queue.run(async () => {
      await check?.();
      checkVersionBase(`The secret ${name}`, basedOn, vault.newest(name));
      const uses = await this.#uses(name);
      const inUse = await secretsInUse();
      const isUnchanged = vault.versionWith(name, value, [vault.current(name, inUse)]) !== undefined;
      if (!isUnchanged) {
        await vault.set(name, value, actor.name, new Set(uses.map(({ version }) => version)), inUse);
        logger.info({ secretName: name, version: vault.newest(name), by: actor.name }, 'secret set');
      }
      const { latest } = (await revisions.head()).value;
      const spans = uses.map(({ revision, version }) => ({ version, first: revision, last: revision }));
      return {
        ...this.#view(name, spans, latest, await this.#users(latest)),
        ...(isUnchanged && { isUnchanged }),
      };
    });
  }

  /** @throws ShoalError `failed_precondition` without secrets.key */
  async recipient(): Promise<string> {
    return (await this.#deps.vault.ageKey()).recipient;
  }

  async list(): Promise<readonly SecretView[]> {
    const { vault, revisions, history } = this.#deps;
    const { latest } = (await revisions.head()).value;
    const users = await this.#users(latest);
    const spans = await history.read();
    return vault.names().map((name) => this.#view(name, spans.get(name) ?? [], latest, users));
  }

  /**
   * Removes a secret. Returns the revisions that need it, which can't be restored any more.
   * @throws ShoalError `not_found`, `failed_precondition`, `changed-meanwhile`
   */
  remove(
    name: string,
    force: boolean,
    actor: Actor,
    { basedOn, check }: ChangeOptions = {},
  ): Promise<readonly number[]> {
    return this.#deps.queue.run(async () => {
      await check?.();
      checkVersionBase(`The secret ${name}`, basedOn, this.#deps.vault.newest(name));
      return this.#remove(name, force, actor);
    });
  }

  async #remove(name: string, force: boolean, actor: Actor): Promise<readonly number[]> {
    const { vault, revisions, logger } = this.#deps;
    vault.check(name);
    const { latest, open = [] } = (await revisions.head()).value;
    const uses = await this.#uses(name);
    const using = uses.map(({ revision }) => revision);
    if (using.includes(latest) && !force) {
      const usedBy = (await this.#users(latest)).get(name) ?? [];
      const services = usedBy.map(({ service }) => service).join(', ');
      throw new ShoalError(
        'secret-in-use',
        `Secret "${name}" is used by the newest revision, ${latest}${services === '' ? '' : ` (${services})`}`,
        {
          hint: ({ Apply }) =>
            `${Apply} a spec without it first. With --force, nodes that have it keep working, but others can't get this revision.`,
        },
      );
    }
    for (const revision of force ? [] : open.filter((one) => using.includes(one))) {
      const rollout = (
        await getJson<Pick<RolloutView, 'status' | 'undone' | 'services'>>(
          this.#deps.store,
          keys.rollout(revision),
        )
      )?.value;
      if (rollout === undefined || rollout.status === 'succeeded' || rollout.undone) continue;
      const user = (await this.#users(revision))
        .get(name)
        ?.find(({ service }) => rollout.services?.includes(service) ?? true);
      if (user !== undefined)
        throw new ShoalError(
          'secret-in-use',
          `Secret "${name}" is used by ${user.service} in revision ${revision}`,
          {
            hint: 'Finish or undo that rollout first, or use --force.',
          },
        );
    }
    await vault.remove(name);
    logger.info({ secretName: name, by: actor.name, revisions: using }, 'secret removed');
    return using;
  }

  #view(name: string, spans: readonly Span[], latest: number, users: Users): SecretView {
    const { vault } = this.#deps;
    const newest = spans.findLast(({ first, last }) => first <= latest && latest <= last);
    const version = vault.current(name, newest ? [{ [name]: newest.version }] : []) ?? '';
    const { createdAt = 0, createdBy = '' } = vault.value(name, version) ?? {};
    // Values deleted by a forced removal stay missing for their revisions, even if a new secret has the same
    // name.
    const kept = spans.filter((span) => vault.value(name, span.version) !== undefined);
    const revisions: number[] = [];
    for (const { first, last } of kept) for (let one = first; one <= last; one += 1) revisions.push(one);
    return {
      name,
      version,
      createdAt,
      createdBy,
      usedBy: newest === undefined ? [] : (users.get(name) ?? []),
      isPending: newest !== undefined && newest.version !== version,
      revisions,
    };
  }

  async #users(revision: number): Promise<Users> {
    const users = new Map<string, SecretView['usedBy']>();
    if (revision === 0) return users;
    const { spec, blueprints, secrets } = await this.#deps.manifests.content(revision);
    const places = Object.keys(secrets).length === 0 ? [] : this.#deps.places();
    for (const [service, definition] of Object.entries(spec.services)) {
      const blueprint = blueprints.get(definition.blueprint);
      if (blueprint === undefined) continue;
      const nodesBySecret = new Map<string, Set<string>>();
      for (const place of places.filter((one) => runsOn(definition, one))) {
        for (const { name } of secretReferences([
          resolveParams(blueprint, definition, place),
          definition.logs,
        ]))
          nodesBySecret.set(name, (nodesBySecret.get(name) ?? new Set<string>()).add(place.name));
      }
      for (const [name, nodes] of nodesBySecret)
        users.set(name, [...(users.get(name) ?? []), { service, nodes: [...nodes] }]);
    }
    return users;
  }

  /** Sorted by revision. */
  #uses(name: string): Promise<SecretUse[]> {
    return listJson<SecretUse>(this.#deps.store, keys.secretUses(name));
  }
}

import { firstOfEach, type Loss, listed, ShoalError, type WayBackOptions } from '@shoal/common';
import type { Header } from '../../fleet/rollout/stored.js';
import { lastMigration } from '../../fleet/tasks/decide-claim.js';
import { tasksIn } from '../../fleet/tasks/rollout-tasks.js';
import type { RunRecord } from '../../fleet/tasks/run-record.js';
import type { TaskRuns } from '../../fleet/tasks/task-runs.js';
import type { RevisionContent, SecretVersions } from '../../records/manifests/manifests.js';
import { namedAsIn } from '../../records/manifests/renamed-content.js';
import type { RevisionRecord, Revisions } from '../../records/manifests/revisions.js';
import type { SecretHistory } from '../../records/vault/secret-history.js';
import type { Vault } from '../../records/vault/vault.js';
import type { ServiceEdits } from '../edits/service-edits.js';
import { withExtenders } from '../edits/subset.js';
import { identityServers } from '../identity/identity-servers.js';
import { downgradeLosses } from '../identity/keycloak-versions.js';
import { noContent } from '../scopes/spec-effect.js';
import { passedMigrations, releaseIn } from './passed-migrations.js';
import { type Downgrade, type DowngradeDeps, downgradeLoss, downgradesIn } from './unfinished-migrations.js';

export interface WayBackDeps extends DowngradeDeps {
  readonly serviceEdits: Pick<ServiceEdits, 'lastReleases'>;
  /** See `ReleaseHistory`. */
  readonly history: {
    page(service: string, limit: number): Promise<{ found: Header[] }>;
    record(revision: number): Promise<RevisionRecord | undefined>;
  };
  readonly taskRuns: Pick<TaskRuns, 'all'>;
  readonly revisions: Pick<Revisions, 'record'>;
  readonly vault: Pick<Vault, 'newest' | 'versions'>;
  readonly secretHistory: Pick<SecretHistory, 'read'>;
}

/** What its author accepts of a change that may go back. */
export interface WayBackRequest extends WayBackOptions {
  /** The revision that it restores. Absent: it is a spec, which may name an earlier release. */
  readonly restores?: number;
  /** See `Creation.repeated`. Default: none. */
  readonly repeated?: SecretVersions;
}

/** How many of a service's releases are searched for one from before its first migration. */
const mostReleases = 20;

/** The one check before a change goes back: to a release from before a migration, or to a secret's former value. */
export class WayBack {
  readonly #deps: WayBackDeps;

  constructor(deps: WayBackDeps) {
    this.#deps = deps;
  }

  /** `services`: those that the change owns. */
  async losses(
    target: RevisionContent,
    services: readonly string[],
    { restores, repeated = {} }: WayBackRequest = {},
  ): Promise<Loss[]> {
    const migrations: Loss[] = [];
    const runs = Map.groupBy(this.#deps.taskRuns.all(), (ofTask) => lastMigration(ofTask)?.service);
    // The runs have today's names, and the rollout of a rename owns those too.
    const named = runs.size === 0 ? target : namedAsIn(target, (await this.#wanted()).spec);
    for (const service of services.filter((name) => runs.has(name)))
      migrations.push(...(await this.#migrations(service, named, runs.get(service) ?? [], restores)));
    const unfinished = (await downgradesIn(target, services, this.#deps)).map(downgradeLoss);
    const more = unfinished.filter(({ service }) => !migrations.some((loss) => loss.service === service));
    const secrets =
      restores === undefined ? await this.#repeatedSecrets(target, repeated) : await this.#oldSecrets(target);
    const text = (name: string) => `It brings back a value of the secret ${name} that has been replaced.`;
    return [
      ...migrations,
      ...downgradeLosses(identityServers(await this.#wanted(), target, services)),
      ...firstOfEach(more, ({ text }) => text),
      ...secrets.map((name): Loss => ({ kind: 'old-secret', text: text(name) })),
    ];
  }

  /**
   * Those of `services` that a failed rollout has migrated, and that the change only has in their old version because the
   * spec still does. It should leave them alone. `asked`: those for which it names a release. `isEdit`: it isn't a whole spec.
   */
  async unasked(
    content: RevisionContent,
    services: readonly string[],
    asked: readonly string[],
    isEdit: boolean,
  ): Promise<Downgrade[]> {
    const { rollouts, manifests } = this.#deps;
    const meant = withExtenders(asked, content.spec);
    const others = services.filter((name) => !meant.includes(name));
    const found = await downgradesIn(content, others, this.#deps);
    if (isEdit || found.length === 0) return found;
    // A spec asks for them if it only reverts the refused change in the newest revision.
    const inNewest = await downgradesIn(
      await manifests.content(rollouts.versions.latest),
      others,
      this.#deps,
    );
    const isRevert = services.every((name) => found.some(({ rollout }) => rollout.services.includes(name)));
    return isRevert ? found.filter((one) => inNewest.some(({ service }) => service === one.service)) : found;
  }

  /** @throws ShoalError `release-migrated`, `secret-replaced` */
  async check(target: RevisionContent, services: readonly string[], request: WayBackRequest): Promise<void> {
    const isAccepted = ({ kind }: Loss) =>
      kind === 'migration' ? request.pastMigrations : request.oldSecrets;
    const losses = (await this.losses(target, services, request)).filter((loss) => !isAccepted(loss));
    if (losses.length === 0) return;
    const { migration, 'old-secret': secret } = Object.groupBy(losses, ({ kind }) => kind);
    const flags = [
      migration && '--past-migrations (API: "pastMigrations": true)',
      secret && '--old-secrets (API: "oldSecrets": true)',
    ].filter(Boolean);
    const instead =
      request.restores === undefined ? 'put them into the encrypted file' : 'apply the earlier spec instead';
    const otherwise = secret ? ` To keep the present secrets, ${instead}.` : '';
    throw new ShoalError(
      migration ? 'release-migrated' : 'secret-replaced',
      listed(
        losses.map(({ text }) => text),
        10,
        ' ',
      ),
      {
        hint: `Nothing was changed. To go back anyway, add ${flags.join(' and ')}.${otherwise}`,
      },
    );
  }

  async #wanted(): Promise<RevisionContent> {
    const { rollouts, manifests } = this.#deps;
    const { wanted } = rollouts.versions;
    return wanted === 0 ? noContent : manifests.content(wanted);
  }

  async #migrations(
    service: string,
    target: RevisionContent,
    runs: readonly (readonly RunRecord[])[],
    restores: number | undefined,
  ): Promise<Loss[]> {
    const { serviceEdits, revisions } = this.#deps;
    const [current, release] = [await serviceEdits.lastReleases([service]), releaseIn(target, service)];
    const isStopped = target.spec.services[service]?.count === 0;
    if (release === undefined || release === releaseIn(current, service) || isStopped) return [];
    const since =
      restores === undefined
        ? await this.#lastRan(service, release, target, runs.flat())
        : (await revisions.record(restores)).createdAt;
    return since === undefined ? [] : passedMigrations(service, { current, target, since }, runs);
  }

  /** When a release last ran at the earliest. Undefined: it is new. */
  async #lastRan(
    service: string,
    release: string,
    target: RevisionContent,
    runs: readonly RunRecord[],
  ): Promise<number | undefined> {
    const { history, manifests, rollouts } = this.#deps;
    const migrated = lastMigration(runs.filter(({ version }) => version === release));
    if (migrated) return migrated.notedAt + 1;
    // Reading revisions is slow, and a release that brings a migration of its own is the usual way forward.
    const isForward = tasksIn(target).some((task) => task.service === service && task.version);
    const { found } = isForward ? { found: [] } : await history.page(service, mostReleases);
    const older = found.flatMap(({ revision, status }) => (status === 'succeeded' ? revision : []));
    for (const revision of [rollouts.versions.goodOf(service), ...older]) {
      const record = await history.record(revision);
      if (record && releaseIn(namedAsIn(await manifests.content(revision), target.spec), service) === release)
        return record.createdAt;
    }
    return undefined;
  }

  /** The secrets of a restored revision that have got a newer value since. */
  async #oldSecrets({ secrets }: RevisionContent): Promise<string[]> {
    const { vault } = this.#deps;
    const running = await this.#runningSecrets();
    return Object.entries(secrets).flatMap(([name, version]) => {
      const present = running.get(name) ?? vault.newest(name) ?? version;
      const order = present === version ? [] : vault.versions(name);
      return order.indexOf(version) < order.indexOf(present) ? name : [];
    });
  }

  /** A spec gets the newest values, unless its encrypted files have one that was in use before the present one. */
  async #repeatedSecrets({ secrets }: RevisionContent, repeated: SecretVersions): Promise<string[]> {
    if (Object.keys(repeated).length === 0) return [];
    const [running, history] = [await this.#runningSecrets(), await this.#deps.secretHistory.read()];
    return Object.entries(repeated).flatMap(([name, version]) => {
      const present = running.get(name);
      const order = history.get(name)?.map((span) => span.version) ?? [];
      const isOlder = order.includes(version) && order.indexOf(version) < order.indexOf(present ?? version);
      return isOlder && secrets[name] !== present ? name : [];
    });
  }

  async #runningSecrets(): Promise<ReadonlyMap<string, string>> {
    return new Map(Object.entries((await this.#wanted()).secrets));
  }
}

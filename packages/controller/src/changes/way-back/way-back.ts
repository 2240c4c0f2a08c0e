import { type Loss, listed, ShoalError, type Spec, type WayBackOptions } from '@shoal/common';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import type { Header } from '../../fleet/rollout/stored.js';
import { lastMigration } from '../../fleet/tasks/decide-claim.js';
import { tasksIn } from '../../fleet/tasks/rollout-tasks.js';
import type { RunRecord } from '../../fleet/tasks/run-record.js';
import type { TaskRuns } from '../../fleet/tasks/task-runs.js';
import type { Manifests, RevisionContent } from '../../records/manifests/manifests.js';
import { namedAsIn } from '../../records/manifests/renamed-content.js';
import type { RevisionRecord, Revisions } from '../../records/manifests/revisions.js';
import type { Vault } from '../../records/vault/vault.js';
import type { ServiceEdits } from '../edits/service-edits.js';
import { noContent } from '../scopes/spec-effect.js';
import { passedMigrations, releaseIn } from './passed-migrations.js';

export interface WayBackDeps {
  readonly serviceEdits: Pick<ServiceEdits, 'lastReleases'>;
  /** See `ReleaseHistory`. */
  readonly history: {
    page(service: string, limit: number): Promise<{ found: Header[] }>;
    record(revision: number): Promise<RevisionRecord | undefined>;
  };
  readonly taskRuns: Pick<TaskRuns, 'all'>;
  readonly rollouts: Pick<Rollouts, 'versions'>;
  readonly revisions: Pick<Revisions, 'record'>;
  readonly manifests: Pick<Manifests, 'content'>;
  readonly vault: Pick<Vault, 'newest' | 'versions'>;
}

/** What its author accepts of a change that may go back. */
export interface WayBackRequest extends WayBackOptions {
  /** The revision that it restores. Absent: it is a spec, which may name an earlier release. */
  readonly restores?: number;
}

/** How many of a service's releases are searched for one from before its first migration. */
const mostReleases = 20;

/** The one check before a change goes back: to a release from before a migration, or to a secret's former value. */
export class WayBack {
  readonly #deps: WayBackDeps;

  constructor(deps: WayBackDeps) {
    this.#deps = deps;
  }

  /** `services`: those that the change owns. `restores`: see `WayBackRequest`. */
  async losses(target: RevisionContent, services: readonly string[], restores?: number): Promise<Loss[]> {
    const migrations: Loss[] = [];
    const runs = Map.groupBy(this.#deps.taskRuns.all(), (ofTask) => lastMigration(ofTask)?.service);
    // The runs have today's names, and the rollout of a rename owns those too.
    const named = runs.size === 0 ? target : namedAsIn(target, await this.#wantedSpec());
    for (const service of services.filter((name) => runs.has(name)))
      migrations.push(...(await this.#migrations(service, named, runs.get(service) ?? [], restores)));
    // A spec gets the newest values.
    return restores === undefined ? migrations : [...migrations, ...(await this.#oldSecrets(target))];
  }

  /** @throws ShoalError `release-migrated`, `secret-replaced` */
  async check(target: RevisionContent, services: readonly string[], request: WayBackRequest): Promise<void> {
    const isAccepted = ({ kind }: Loss) =>
      kind === 'migration' ? request.pastMigrations : request.oldSecrets;
    const losses = (await this.losses(target, services, request.restores)).filter(
      (loss) => !isAccepted(loss),
    );
    if (losses.length === 0) return;
    const { migration, 'old-secret': secret } = Object.groupBy(losses, ({ kind }) => kind);
    const flags = [
      migration && '--past-migrations (API: "pastMigrations": true)',
      secret && '--old-secrets (API: "oldSecrets": true)',
    ].filter(Boolean);
    const otherwise = secret ? ' To keep the present secrets, apply the earlier spec instead.' : '';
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

  async #wantedSpec(): Promise<Spec> {
    const { rollouts, manifests } = this.#deps;
    const { wanted } = rollouts.versions;
    return (wanted === 0 ? noContent : await manifests.content(wanted)).spec;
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

  async #oldSecrets({ secrets }: RevisionContent): Promise<Loss[]> {
    const { rollouts, manifests, vault } = this.#deps;
    const { wanted } = rollouts.versions;
    const running = new Map(Object.entries(wanted === 0 ? {} : (await manifests.content(wanted)).secrets));
    return Object.entries(secrets).flatMap(([name, version]): Loss | [] => {
      const present = running.get(name) ?? vault.newest(name) ?? version;
      const order = present === version ? [] : vault.versions(name);
      const text = `It brings back a value of the secret ${name} that has been replaced.`;
      return order.indexOf(version) < order.indexOf(present) ? { kind: 'old-secret', text } : [];
    });
  }
}

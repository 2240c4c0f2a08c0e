import { renamedSince, renameNodes, runsOn, ShoalError } from '@shoal/common';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import { tasksIn } from '../../fleet/tasks/rollout-tasks.js';
import type { TaskRuns } from '../../fleet/tasks/task-runs.js';
import type { Manifests, RevisionContent } from '../../records/manifests/manifests.js';
import type { Revisions } from '../../records/manifests/revisions.js';
import { noContent } from '../scopes/spec-effect.js';
import { leftRelease } from './left-release.js';
import { mergeEdit } from './merge-edit.js';
import { passedMigrations } from './passed-migrations.js';
import { type RestoredSpec, restoreServices, type Snapshot } from './restore-services.js';
import { type Subset, withExtenders } from './subset.js';

export interface ServiceEditsDeps {
  readonly revisions: Pick<Revisions, 'record'>;
  readonly manifests: Pick<Manifests, 'content'>;
  readonly rollouts: Pick<Rollouts, 'head' | 'wanted' | 'ownerOf' | 'activeOf'>;
  readonly taskRuns: Pick<TaskRuns, 'all'>;
  readonly nodes: Pick<Nodes, 'places'>;
}

/** See `spec.apply`. */
export interface EditRequest {
  readonly spec: string;
  readonly file: string;
  readonly editOf?: number;
  readonly uploads?: Readonly<Record<string, string>>;
  /** Services that count as edited, so that their tags are resolved again. */
  readonly renews?: readonly string[];
}

/** Builds specs that change some services, from the revision that runs or is being rolled out. It stores nothing. */
export class ServiceEdits {
  readonly #deps: ServiceEditsDeps;

  constructor(deps: ServiceEditsDeps) {
    this.#deps = deps;
  }

  /** The revision that edits start from; 0: there is none. */
  get base(): number {
    const { rollouts } = this.#deps;
    return rollouts.wanted || rollouts.head.latest;
  }

  /** @throws ShoalError `not_found` */
  async snapshot(revision: number = this.base): Promise<Snapshot> {
    if (revision === 0) return { revision, text: 'services: {}', file: 'cluster.yaml', content: noContent };
    const { revisions, manifests, nodes } = this.#deps;
    const { spec, file } = await revisions.record(revision);
    const content = await manifests.content(revision);
    const renamed = renamedSince(nodes.places(), revision);
    const placed = Object.entries(content.placement ?? {}).map(([service, chosen]) => [
      service,
      chosen.map((node) => renamed.get(node) ?? node),
    ]);
    return {
      revision,
      file,
      text: await renameNodes(spec, renamed),
      content: renamed.size === 0 ? content : { ...content, placement: Object.fromEntries(placed) },
    };
  }

  /**
   * The text to commit for a request. Without `subset`, it means the whole spec.
   * @throws ShoalError like `mergeEdit`
   */
  async merge(request: EditRequest): Promise<{ spec: string; subset?: Subset }> {
    const { spec, file, editOf, uploads = {}, renews = [] } = request;
    const deployed = [...Object.keys(uploads), ...renews];
    if (editOf === undefined && deployed.length === 0) return { spec };
    const { revision, text: current, content: base } = await this.snapshot();
    // Version 0.3 deploys by sending the unchanged text.
    if (editOf === undefined && spec !== current) return { spec };
    const original = editOf === undefined ? spec : (await this.snapshot(editOf)).text;
    const { text, services } = await mergeEdit({ original, edited: spec, current }, file);
    // If nothing has succeeded yet, nothing can be kept.
    if (this.#deps.rollouts.wanted === 0) return { spec: text };
    return {
      spec: text,
      subset: { services: withExtenders([...services, ...deployed], base.spec), revision, base },
    };
  }

  /** The current spec with these services from these revisions: see `restoreServices`. */
  async restored(services: Readonly<Record<string, number>>, ignoresIdle = false): Promise<RestoredSpec> {
    const current = await this.snapshot();
    const sources = new Map<string, Snapshot>();
    for (const revision of new Set(Object.values(services))) {
      const source = await this.snapshot(revision);
      for (const name of Object.keys(services)) if (services[name] === revision) sources.set(name, source);
    }
    const places = this.#deps.nodes.places();
    const idle = Object.entries(ignoresIdle ? current.content.spec.services : {})
      .filter(([, service]) => !places.some((place) => runsOn(service, place)))
      .map(([name]) => name);
    return restoreServices(current, sources, idle);
  }

  /** What a restore from `revision` replaces, including failed releases, and the migrations that it passes. */
  async lastRelease(
    { content: target, subset }: RestoredSpec,
    revision: number,
  ): Promise<{ current: RevisionContent; migrations: string[] }> {
    const { rollouts, revisions, taskRuns } = this.#deps;
    const failed = subset.services.flatMap((name) => {
      const last = rollouts.ownerOf(name);
      const left =
        last?.status !== 'succeeded' && last?.migrated?.length ? last : leftRelease(rollouts, name);
      return left ? [[name, left.revision]] : [];
    });
    const current =
      failed.length === 0 ? subset.base : (await this.restored(Object.fromEntries(failed))).content;
    const since = (await revisions.record(revision)).createdAt;
    const migrations = subset.services
      .filter((name) => Object.hasOwn(target.spec.services, name))
      .flatMap((name) => passedMigrations(name, { current, target, since }, taskRuns.all()));
    return { current, migrations };
  }

  /** @throws ShoalError `release-migrated` if the edit would start the version from before a refused release */
  async checkMigrated(
    subset: Subset,
    next: RevisionContent,
    { uploads = {} }: Pick<EditRequest, 'uploads'>,
  ): Promise<void> {
    const { rollouts, manifests } = this.#deps;
    const named = withExtenders(Object.keys(uploads), next.spec);
    for (const edited of subset.services.filter((name) => !named.includes(name))) {
      const service = next.spec.services[edited];
      if (service === undefined || service.count === 0) continue;
      for (const name of [edited, ...(service.extends ? [service.extends] : [])]) {
        const last = rollouts.ownerOf(name);
        if (!last?.migrated?.includes(name) || last.status === 'succeeded') continue;
        const versionIn = (content: RevisionContent) =>
          tasksIn(content).find((task) => task.service === name && task.version)?.version;
        if (versionIn(next) !== versionIn(await manifests.content(rollouts.activeOf(name)))) continue;
        throw new ShoalError(
          'release-migrated',
          `This change would start the old version of ${name}, but revision ${last.revision} has migrated its data`,
          {
            hint: `Deploy a corrected release, or name one in this change. To return to the old version anyway: shoal undo ${name}`,
          },
        );
      }
    }
  }
}

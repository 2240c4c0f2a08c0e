import {
  type BlueprintSet,
  blueprintHash,
  parseSpecAsync,
  renamedSince,
  renameNodes,
  renamesBetween,
  runsOn,
  type ValueEdit,
  withKind,
} from '@shoal/common';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import { asWritten, type Manifests, type RevisionContent } from '../../records/manifests/manifests.js';
import type { ServiceRevisions } from '../../records/manifests/mixed-manifests.js';
import { withRenames } from '../../records/manifests/renamed-content.js';
import type { Revisions } from '../../records/manifests/revisions.js';
import { noContent } from '../scopes/spec-effect.js';
import { leftRelease } from './left-release.js';
import { mergeEdit } from './merge-edit.js';
import { renamedText } from './renamed-text.js';
import { type RestoredSpec, restoreEdits, restoreServices, type Snapshot } from './restore-services.js';
import { type Subset, withExtenders } from './subset.js';
import { asItRan, type UnprovedDeps } from './unproved-changes.js';

export interface ServiceEditsDeps extends UnprovedDeps {
  readonly revisions: Pick<Revisions, 'record'>;
  readonly manifests: Pick<Manifests, 'content'>;
  readonly rollouts: Pick<Rollouts, 'versions' | 'changes'>;
  readonly nodes: Pick<Nodes, 'places'>;
}

/** What a whole spec is about. Its other services get no new secret, image or blueprint that it doesn't bring along. */
export interface Selection {
  readonly services: readonly string[];
  /** These stay as they are, whatever the text says. */
  readonly held: readonly string[];
}

/** Adds the blueprints that a request brings along. */
type WithOwnBlueprints = (known: BlueprintSet) => BlueprintSet;

/** The text to check and commit. */
export interface MergedEdit {
  readonly spec: string;
  /** Absent: everything is renewed. */
  readonly subset?: Subset;
  /** Still to be made in the text. Its positions stay those that the author knows. */
  readonly edits?: readonly ValueEdit[];
}

/** See `spec.apply`. */
export interface EditRequest {
  readonly spec: string;
  readonly file: string;
  readonly editOf?: number;
  readonly uploads?: Readonly<Record<string, string>>;
  /** Services that count as edited, so that their tags are resolved again. */
  readonly renews?: readonly string[];
  readonly selection?: Selection;
  /** Services that get the newest version of their blueprint, without counting as edited. */
  readonly updates?: readonly string[];
  /** The services that may return to their version from before a migration. Default: those in `uploads`. */
  readonly downgrades?: readonly string[];
}

/** An earlier revision with today's names, except for renames that are undone: both of their names are among `restored`. */
async function withNamesOf(
  source: Snapshot,
  current: Snapshot,
  restored: readonly string[],
): Promise<Snapshot> {
  const all = renamesBetween(source.content.spec, current.content.spec);
  const renames = new Map([...all].filter((names) => !names.every((name) => restored.includes(name))));
  if (renames.size === 0) return source;
  const { text } = await renamedText(
    { spec: source.text, file: source.file },
    asWritten(source.content),
    renames,
  );
  return { ...source, text, content: withRenames(source.content, renames) };
}

/** Builds specs that change some services, from the revision that runs or is being rolled out. It stores nothing. */
export class ServiceEdits {
  readonly #deps: ServiceEditsDeps;

  constructor(deps: ServiceEditsDeps) {
    this.#deps = deps;
  }

  /** The revision that edits start from; 0: there is none. */
  get base(): number {
    return this.#deps.rollouts.versions.spec;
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
   * The request itself says what a change is about: a Git commit has a `selection`, an edit has `editOf`, and anything else is a
   * whole spec. While no spec is wanted, there is nothing to keep for the other services.
   * @throws ShoalError like `mergeEdit`
   */
  async merge(request: EditRequest, withOwn: WithOwnBlueprints): Promise<MergedEdit> {
    const { spec, file, editOf, uploads = {}, renews = [], selection } = request;
    const hasWanted = this.#deps.rollouts.versions.wanted > 0;
    if (selection && hasWanted) return this.#select(request, selection, withOwn);
    if (editOf === undefined) return { spec };
    const { revision, text: current, content: base } = await this.snapshot();
    const original = (await this.snapshot(editOf)).text;
    const { text, services } = await mergeEdit({ original, edited: spec, current }, file);
    const own = withExtenders([...services, ...Object.keys(uploads), ...renews], base.spec);
    return { spec: text, ...(hasWanted && { subset: { services: own, revision, base } }) };
  }

  async #select(
    { spec, file }: EditRequest,
    { services, held }: Selection,
    withOwn: WithOwnBlueprints,
  ): Promise<MergedEdit> {
    const current = await this.snapshot();
    const { revision, content: base } = current;
    const brought = withOwn(base.blueprints);
    const withNewBlueprint = Object.entries(base.spec.services).flatMap(([name, { blueprint }]) => {
      const [old, next] = [base.blueprints, brought].map((set) => set.get(blueprint));
      const differs =
        old && next !== old && next && blueprintHash(withKind(old)) !== blueprintHash(withKind(next));
      return differs && !held.includes(name) ? name : [];
    });
    const subset = { services: [...new Set([...services, ...withNewBlueprint])], revision, base, held };
    if (held.length === 0) return { spec, subset };
    const sources = new Map(held.map((name) => [name, current]));
    return { spec, subset, edits: await restoreEdits(await parseSpecAsync(spec, file), sources) };
  }

  /** The current spec with these services as they ran at a revision: see `asItRan`. `sources`: where they come from. */
  async restoredAt(
    revision: number,
    units: readonly string[],
  ): Promise<RestoredSpec & { sources: ServiceRevisions }> {
    const { replaced, warnings } = await asItRan(revision, units, this.#deps);
    const sources = { ...Object.fromEntries(units.map((name) => [name, revision])), ...replaced };
    const restored = await this.restored(sources);
    return { ...restored, sources, warnings: [...warnings, ...restored.warnings] };
  }

  /** A whole revision as it ran. */
  async wholeAt(revision: number): Promise<Pick<RestoredSpec, 'text' | 'file' | 'content' | 'warnings'>> {
    const snapshot = await this.snapshot(revision);
    const { replaced, warnings } = await asItRan(revision, undefined, this.#deps);
    const whole =
      Object.keys(replaced).length === 0 ? snapshot : await this.restored(replaced, true, revision);
    return { ...whole, warnings };
  }

  /** The spec of `base` with these services from these revisions: see `restoreServices`. */
  async restored(
    services: ServiceRevisions,
    ignoresIdle = false,
    base: number = this.base,
  ): Promise<RestoredSpec> {
    const current = await this.snapshot(base);
    const sources = new Map<string, Snapshot>();
    for (const revision of new Set(Object.values(services))) {
      const source = await withNamesOf(await this.snapshot(revision), current, Object.keys(services));
      for (const name of Object.keys(services)) if (services[name] === revision) sources.set(name, source);
    }
    const places = this.#deps.nodes.places();
    const idle = Object.entries(ignoresIdle ? current.content.spec.services : {})
      .filter(([, service]) => !places.some((place) => runsOn(service, place)))
      .map(([name]) => name);
    return restoreServices(current, sources, idle);
  }

  /** What a change of these services replaces: the base, with their failed releases that are left or have migrated data. */
  async lastReleases(services: readonly string[]): Promise<RevisionContent> {
    const { rollouts } = this.#deps;
    const failed = services.flatMap((name) => {
      const last = rollouts.versions.rolloutOf(name);
      const left =
        last?.status !== 'succeeded' && last?.migrated?.length ? last : leftRelease(rollouts, name);
      return left ? [[name, left.revision]] : [];
    });
    return (await (failed.length === 0 ? this.snapshot() : this.restored(Object.fromEntries(failed))))
      .content;
  }
}

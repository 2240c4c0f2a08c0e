import { getOrAdd, runsOn, type Scope, ShoalError, scopeListHas, uploadUses } from '@shoal/common';
import type { Caller } from '../../base/callers/outside-scope.js';
import { listJson } from '../../base/store/json.js';
import type { Store } from '../../base/store/store.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { Targets } from '../../fleet/nodes/targets.js';
import { neededRevisions } from '../../fleet/rollout/revision-retention.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import { asWritten, type Manifests, type RevisionContent } from '../../records/manifests/manifests.js';
import type { Revisions } from '../../records/manifests/revisions.js';
import { noContent } from '../scopes/spec-effect.js';
import { type Download, manifestDownloads } from './manifest-downloads.js';

export const uploadsPrefix = 'uploads/';
export const uploadKey = (service: string, sha256: string): string => `uploads/${service}/${sha256}`;

/** An upload as stored, key `uploads/<service>/<sha256>`. Its content is in `UploadFiles`. */
export interface UploadRecord {
  readonly reference: string;
  /** Absent: the client gave none. */
  readonly fileName?: string;
  readonly service: string;
  readonly sha256: string;
  readonly bytes: number;
  readonly uploadedAt: number;
  readonly uploadedBy: string;
}

export interface UploadCatalogDeps {
  readonly store: Store;
  readonly revisions: Pick<Revisions, 'pages'>;
  readonly manifests: Pick<Manifests, 'content' | 'at'>;
  readonly rollouts: Pick<Rollouts, 'versions' | 'current'>;
  readonly nodes: Pick<Nodes, 'place' | 'places' | 'measured'>;
  readonly targets: Pick<Targets, 'get'>;
  readonly resolver: { foreign(content: RevisionContent, scope: Scope): ReadonlySet<string> };
}

/** Which uploads exist, whom they belong to, and what uses them. */
export class UploadCatalog {
  readonly #deps: UploadCatalogDeps;
  /** By a manifest's content, which equal nodes share. */
  readonly #downloads = new WeakMap<object, Promise<Download[]>>();

  constructor(deps: UploadCatalogDeps) {
    this.#deps = deps;
  }

  /**
   * Newest first. A caller with a scope gets those of services that are wholly within it, and its own for the other
   * services that it may change.
   */
  async records(caller?: Caller): Promise<UploadRecord[]> {
    const { store, manifests, rollouts, resolver } = this.#deps;
    const all = (await listJson<UploadRecord>(store, uploadsPrefix)).sort(
      (a, b) => b.uploadedAt - a.uploadedAt,
    );
    if (caller?.scope === undefined) return all;
    const { name, scope } = caller;
    const revision = rollouts.versions.wanted;
    const content = revision === 0 ? noContent : asWritten(await manifests.content(revision));
    const foreign = resolver.foreign(content, scope);
    const isWithin = (service: string): boolean =>
      scope.sites === undefined || (Object.hasOwn(content.spec.services, service) && !foreign.has(service));
    return all.filter(
      ({ service, uploadedBy }) =>
        scopeListHas(scope.services, service) && (uploadedBy === name || isWithin(service)),
    );
  }

  /** The stored revisions that use each checksum, oldest first. It reads all revisions. */
  async history(): Promise<Map<string, number[]>> {
    const history = new Map<string, number[]>();
    for await (const page of this.#deps.revisions.pages({}))
      for (const { number, uploads = [] } of page)
        for (const sha256 of uploads) {
          if (!history.has(sha256)) history.set(sha256, []);
          history.get(sha256)?.push(number);
        }
    return history;
  }

  /** `history`, and the downloads of the revisions that nodes still need. */
  async uses(): Promise<Map<string, number[]>> {
    const uses = await this.history();
    for (const { name } of this.#deps.nodes.places())
      for (const { sha256, revision } of await this.downloads(name)) {
        const known = uses.get(sha256) ?? [];
        if (!known.includes(revision))
          uses.set(
            sha256,
            [...known, revision].sort((a, b) => a - b),
          );
      }
    return uses;
  }

  /** The downloads in the manifests that a node needs, those of the newest revision first. */
  async downloads(node: string): Promise<(Download & { readonly revision: number })[]> {
    const { nodes, manifests } = this.#deps;
    const place = nodes.place(node);
    const all = [];
    for (const revision of [...this.neededRevisions([node])].sort((a, b) => b - a)) {
      const content = await manifests.content(revision).catch(() => undefined);
      const compiled = place && content && manifests.at(place, revision);
      if (compiled === undefined || compiled instanceof ShoalError) continue;
      const found = getOrAdd(this.#downloads, compiled.manifest.services, () =>
        manifestDownloads(compiled.manifest),
      );
      all.push(...(await found).map((one) => ({ ...one, revision })));
    }
    return all;
  }

  /** The revisions that these nodes run, should run, or would return to. Default: all nodes. */
  neededRevisions(
    names: readonly string[] = this.#deps.nodes.places().map(({ name }) => name),
  ): ReadonlySet<number> {
    const { rollouts, nodes, targets } = this.#deps;
    return neededRevisions({
      versions: rollouts.versions,
      nodes: names.map((name) => ({
        target: targets.get(name),
        running: nodes.measured(name)?.runningRevision,
      })),
    });
  }

  /** Whether one of the node's services uses the upload. */
  async isFor(node: string, sha256: string): Promise<boolean> {
    const place = this.#deps.nodes.place(node);
    for (const revision of this.neededRevisions([node])) {
      // After a restored backup, a node can report an unknown revision.
      const content = await this.#deps.manifests.content(revision).catch(() => noContent);
      const services = uploadUses(content).flatMap((use) =>
        use.sha256 === sha256 ? (content.spec.services[use.service] ?? []) : [],
      );
      if (place && services.some((service) => runsOn(service, place))) return true;
    }
    return false;
  }
}

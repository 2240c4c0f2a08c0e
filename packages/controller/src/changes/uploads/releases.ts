import {
  type BlueprintSet,
  type Loss,
  problemsError,
  renamesBetween,
  type Scope,
  ShoalError,
  type Spec,
  scopeListHas,
  setInSpecYaml,
  shortUpload,
  type UploadUse,
  uploadChecksum,
  uploadUses,
  withRenamedKeys,
  type YamlDocument,
} from '@shoal/common';
import { type Caller, outsideScope } from '../../base/callers/outside-scope.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import type { Manifests, RevisionContent } from '../../records/manifests/manifests.js';
import { namedAsIn } from '../../records/manifests/renamed-content.js';
import { leftRelease } from '../edits/left-release.js';
import type { Subset } from '../edits/subset.js';
import { noContent } from '../scopes/spec-effect.js';
import type { UploadCatalog } from './catalog.js';
import { chooseReleases, releaseOf } from './choose-releases.js';
import type { UploadReplicas } from './replicas.js';

type SpecWithBlueprints = Pick<RevisionContent, 'spec' | 'blueprints'>;

export interface ReleasesDeps {
  readonly uploadCatalog: Pick<UploadCatalog, 'records' | 'history'>;
  readonly uploadReplicas: Pick<UploadReplicas, 'read'>;
  readonly manifests: Pick<Manifests, 'content'>;
  readonly rollouts: Pick<Rollouts, 'versions' | 'current'>;
}

/** What a spec comes with. */
export interface ReleaseRequest {
  /** References, by service. */
  readonly uploads?: Readonly<Record<string, string>>;
  /** Default: new services get no upload. */
  readonly author?: string;
  /** The author's. */
  readonly scope?: Scope | undefined;
  /** Default: the whole spec is meant. */
  readonly subset?: Subset | undefined;
}

/** The services under the names that they have in `spec`. */
function renamed(services: Spec['services'], spec: Spec): Spec['services'] {
  return withRenamedKeys(services, renamesBetween({ services }, spec));
}

/** Decides and checks which uploads the services of a spec run. */
export class Releases {
  readonly #deps: ReleasesDeps;

  constructor(deps: ReleasesDeps) {
    this.#deps = deps;
  }

  /**
   * Writes the uploads into a spec: see `chooseReleases`. Positions remain those of the author's text.
   * @throws ShoalError `spec-edit-blocked`
   */
  async complete(
    written: { readonly document: YamlDocument; readonly spec: Spec; readonly blueprints: BlueprintSet },
    { uploads = {}, author, scope, subset }: ReleaseRequest,
  ): Promise<{ document: YamlDocument; warnings: string[] }> {
    const { document, spec, blueprints } = written;
    const services = renamed(subset?.base.spec.services ?? (await this.#services(scope)), spec);
    const own = (await this.#deps.uploadCatalog.records()).filter(({ uploadedBy }) => uploadedBy === author);
    const { edits, warnings } = chooseReleases(spec, blueprints, {
      deployed: new Map(Object.entries(uploads)),
      current: new Map(Object.entries(services).map(([name, service]) => [name, releaseOf(service)])),
      newest: new Map(own.toReversed().map(({ service, reference }) => [service, reference])),
    });
    if (edits.length === 0) return { document, warnings };
    const edited = await setInSpecYaml(document.text, edits);
    if (edited !== undefined) return { document: { ...document, ...edited }, warnings };
    const names = [...new Set(edits.map(({ path }) => path[1]))].join(', ');
    throw new ShoalError(
      'spec-edit-blocked',
      `YAML anchors or merge keys prevent setting the upload of ${names}`,
      {
        hint: 'Give each service its own params. To share a release, use: extends: SERVICE',
      },
    );
  }

  /**
   * Checks the uploads that services don't have yet, so that a lost file blocks no other change. `unsent`: references
   * that needn't exist yet.
   * @throws ShoalError `spec-invalid`, `outside-scope`
   */
  async check(
    wanted: SpecWithBlueprints & { readonly document: YamlDocument } & Pick<ReleaseRequest, 'subset'>,
    caller: Caller,
    unsent: readonly string[] = [],
  ): Promise<void> {
    const later = new Set(unsent.map(uploadChecksum));
    for (const { path, service, sha256 } of await this.#added(wanted)) {
      if (wanted.subset?.services.includes(service) === false) continue;
      // `Scopes.admit` refuses it, with advice for an outdated file.
      if (!scopeListHas(caller.scope?.services, service)) continue;
      const invalid = (text: string): ShoalError => {
        const position = wanted.document.positionOf(path);
        const problem = { message: `${path.join('.')}: ${text}`, path: `/${path.join('/')}`, position };
        return problemsError([problem], 'spec-invalid');
      };
      const command = `shoal upload add ${service} PATH`;
      if (sha256 === undefined) throw invalid(`expected the text that this prints: ${command}`);
      if (later.has(sha256)) continue;
      if (!(await this.#exists(sha256))) throw invalid(`this cluster has no such upload. Add it: ${command}`);
      if (
        caller.scope &&
        !(await this.#deps.uploadCatalog.records(caller)).some((one) => one.sha256 === sha256)
      )
        throw outsideScope(caller, `the upload in ${path.join('.')}`, `Upload your own: ${command}`);
    }
  }

  /** For a restored revision. It isn't refused, because nodes keep their last releases. */
  async missingWarnings(wanted: SpecWithBlueprints): Promise<string[]> {
    const warnings: string[] = [];
    for (const { service, sha256 = '' } of await this.#added(wanted))
      if (!(await this.#exists(sha256)))
        warnings.push(
          `The upload of ${service} is gone, so the rollout will fail on nodes that no longer have it`,
        );
    return warnings;
  }

  /** The releases that an outdated file would replace, also if its author deployed them. */
  async reverts(spec: Spec, { uploads = {}, scope, subset }: ReleaseRequest): Promise<Loss[]> {
    if (subset) return [];
    const losses: Loss[] = [];
    let history: ReadonlyMap<string, readonly number[]> | undefined;
    for (const [name, before] of Object.entries(renamed(await this.#services(scope), spec))) {
      const service = Object.hasOwn(spec.services, name) ? spec.services[name] : undefined;
      if (service === undefined || 'extends' in service || Object.hasOwn(uploads, name)) continue;
      const [current, next] = [releaseOf(before), releaseOf(service)];
      if (current === undefined || current === next || service.params?.['upload'] === '') continue;
      history ??= await this.#deps.uploadCatalog.history();
      const earlier = history
        .get(uploadChecksum(next) ?? '')
        ?.findLast((number) => number < this.#revisionOf(name));
      if (next !== undefined && earlier === undefined) continue;
      const other = next === undefined ? 'another source' : `that of revision ${earlier}`;
      const text = `It replaces the deployed release of ${name} (${shortUpload(current)}) with ${other}. To keep it, name no release in your file.`;
      losses.push({ kind: 'revert', text });
    }
    return losses;
  }

  async #added(wanted: SpecWithBlueprints): Promise<UploadUse[]> {
    const keyOf = ({ service, sha256 }: UploadUse): string => `${service} ${sha256}`;
    const revisions = [
      this.#deps.rollouts.versions.wanted,
      ...Object.keys(wanted.spec.services).map((name) => this.#revisionOf(name)),
    ];
    const contents = await Promise.all([...new Set(revisions)].map((revision) => this.#content(revision)));
    const current = new Set(contents.flatMap((one) => uploadUses(namedAsIn(one, wanted.spec))).map(keyOf));
    return uploadUses(wanted).filter((use) => !current.has(keyOf(use)));
  }

  async #exists(sha256: string): Promise<boolean> {
    return (await this.#deps.uploadReplicas.read(sha256, 0)) !== null;
  }

  /** The revision whose upload a service keeps. A failed one counts while nodes still have it: data may be migrated. */
  #revisionOf(service: string): number {
    const { rollouts } = this.#deps;
    const isQueued = rollouts.current.some(
      (one) => one.queued && one.endedAt === null && one.services.includes(service),
    );
    return (isQueued ? undefined : leftRelease(rollouts, service)?.revision) ?? rollouts.versions.wanted;
  }

  /** Each service in the scope as in `#revisionOf`, and the others as they are wanted. */
  async #services(scope: Scope | undefined): Promise<Spec['services']> {
    const { rollouts } = this.#deps;
    const services = { ...(await this.#content(rollouts.versions.wanted)).spec.services };
    for (const name of rollouts.current.flatMap((one) => one.services)) {
      const service = (await this.#content(this.#revisionOf(name))).spec.services[name];
      if (service && scopeListHas(scope?.services, name)) services[name] = service;
    }
    return services;
  }

  async #content(revision: number): Promise<RevisionContent> {
    return revision === 0 ? noContent : this.#deps.manifests.content(revision);
  }
}

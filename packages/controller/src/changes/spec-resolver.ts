import type { RevisionImages } from '@shoal/common';
import {
  type BlueprintSet,
  checkPorts,
  type DormantServices,
  dormantServices,
  hasCounts,
  inScope,
  type Placement,
  type PlanPlacement,
  parseSpecYaml,
  problemsError,
  runsOn,
  type Scope,
  ShoalError,
  type Spec,
  scopeListHas,
  withPlacement,
  type YamlDocument,
} from '@shoal/common';
import type { Actor } from '../base/callers/actor.js';
import type { Nodes } from '../fleet/nodes/nodes.js';
import type { Rollouts } from '../fleet/rollout/rollouts.js';
import { asWritten, type Manifests, type RevisionContent } from '../records/manifests/manifests.js';
import { namedAsIn } from '../records/manifests/renamed-content.js';
import type { Disclose } from '../records/vault/disclosure.js';
import type { StoredValue } from '../records/vault/vault.js';
import { keepImages, type Subset } from './edits/subset.js';
import type { ImagePins } from './images/image-pins.js';
import type { Placer } from './placement/placer.js';
import { withFuturePlaces } from './scopes/spec-effect.js';
import type { SpecText } from './spec-reader.js';
import { downgradeWarning } from './way-back/unfinished-migrations.js';
import type { WayBack } from './way-back/way-back.js';

export interface SpecResolverDeps {
  readonly placer: Pick<Placer, 'place'>;
  readonly imagePins: Pick<ImagePins, 'pin'>;
  readonly nodes: Pick<Nodes, 'places' | 'addressedPlaces' | 'facts'>;
  readonly rollouts: Pick<Rollouts, 'versions' | 'ownership'>;
  readonly wayBack: Pick<WayBack, 'unasked'>;
  readonly manifests: Pick<Manifests, 'content'>;
  readonly disclose: Disclose;
}

/** A checked spec as it was written, and the scope of its author. */
export interface UnresolvedSpec {
  readonly content: RevisionContent;
  readonly text: SpecText;
  readonly scope: Scope | undefined;
  /** Default: the whole spec is meant. */
  readonly subset?: Subset | undefined;
  /** The author hasn't seen the text, so messages don't point into it. Default: false. */
  readonly isGenerated?: boolean | undefined;
}

/** Where the services with a count run. */
export interface ResolvedPlacement {
  /** Absent: the spec has none. */
  readonly placement?: Placement;
  readonly views: readonly PlanPlacement[];
  readonly warnings: readonly string[];
}

/** What a change says about the services that it may touch. */
export interface Reach {
  readonly subset?: Subset | undefined;
  /** Default: the services of `subset`, unless that comes with a whole spec. */
  readonly only?: readonly string[];
  /** The services that it doesn't leave alone after a failed migration: see `WayBack.unasked`. Default: those in `uploads`. */
  readonly downgrades?: readonly string[] | 'all';
  /** References, by service. */
  readonly uploads?: Readonly<Record<string, string>>;
  /** See `EditRequest`. */
  readonly updates?: readonly string[];
}

/** The services that a rollout would own. */
export interface Ownership {
  readonly owned: readonly string[];
  /** See `Policy`. */
  readonly only: readonly string[] | undefined;
  readonly warnings: readonly string[];
}

/** What the names of images stand for. */
export interface Pins {
  /** Absent: the spec has no containers. */
  readonly images?: RevisionImages;
  readonly warnings: readonly string[];
}

/**
 * Decides what a spec leaves open: the nodes for a count, and the image for a tag. An author with a scope changes
 * neither for services that reach beyond it.
 */
export class SpecResolver {
  readonly #deps: SpecResolverDeps;

  constructor(deps: SpecResolverDeps) {
    this.#deps = deps;
  }

  /** @throws ShoalError `spec-no-place` if the spec takes instances away, or adds some, that have no node */
  async place(wanted: UnresolvedSpec): Promise<ResolvedPlacement> {
    const { spec, blueprints } = wanted.content;
    if (!hasCounts(spec)) return { views: [], warnings: [] };
    const { subset } = wanted;
    const others = Object.keys(spec.services).filter((name) => subset?.services.includes(name) === false);
    const frozen = new Set([...this.foreign(wanted.content, wanted.scope), ...others]);
    const { views, shortages, ...chosen } = await this.#deps.placer.place(spec, blueprints, { frozen });
    const kept = Object.entries(subset?.base.placement ?? {}).filter(([name]) => others.includes(name));
    const placement = { ...chosen.placement, ...Object.fromEntries(kept) };
    await this.#checkPorts(wanted, placement, frozen);
    const refused = shortages.filter(({ isNew }) => isNew);
    if (refused.length === 0)
      return {
        placement,
        views,
        warnings: shortages.map(({ service, text }) => `services.${service}: ${text}`),
      };
    const hint = 'Lower the count, add hosts, or allow more nodes.';
    if (wanted.isGenerated) {
      const message = refused.map(({ service, text }) => `Service ${service}: ${text}`).join('. ');
      throw new ShoalError('spec-no-place', message, { hint });
    }
    const document = await documentOf(wanted.text);
    const problems = refused.map(({ service, text }) => ({
      message: `services.${service}.count: ${text}`,
      path: `/services/${service}/count`,
      position: document.positionOf(['services', service, 'count']),
    }));
    throw problemsError(problems, 'spec-no-place', { hint });
  }

  /**
   * Asks registries, and sends them the passwords that the author may use; a preview does neither.
   * `unstored`: see `Disclose`.
   * @throws ShoalError `invalid_input` for images that can't be used, `permission_denied`
   */
  async pin(
    wanted: UnresolvedSpec,
    author: Actor,
    unstored: readonly StoredValue[],
    isPreview = false,
  ): Promise<Pins> {
    const { imagePins, nodes, disclose } = this.#deps;
    const { spec, blueprints, secrets } = wanted.content;
    if (!hasContainers(spec, blueprints)) return { warnings: [] };
    const previous = await this.#currentImages(spec);
    const disclosure = await disclose(author, unstored);
    const { images, warnings } = await imagePins.pin(
      {
        spec,
        blueprints,
        nodes: nodes.places().map((place) => ({ ...place, architecture: nodes.facts(place.name)['arch'] })),
        secrets: {
          ...disclosure,
          reveal: (use) => disclosure.reveal({ ...use, version: secrets[use.name] }),
        },
        previous,
        only: wanted.subset?.services,
        isPreview,
      },
      await documentOf(wanted.text),
    );
    const own = await this.keepForeign(images, wanted);
    return { images: (wanted.subset && keepImages(wanted.subset, spec, own)) ?? own, warnings };
  }

  /**
   * A whole spec takes along what failed rollouts have left, but not outside its author's scope, not for held services,
   * and not if an old version would start on migrated data. If the change itself would start one, `WayBack.check` stops it.
   */
  async ownership(content: RevisionContent, scope: Scope | undefined, reach: Reach): Promise<Ownership> {
    const { rollouts } = this.#deps;
    const { subset, updates, only = updates ?? (subset?.held ? undefined : subset?.services) } = reach;
    const all = await rollouts.ownership(content, only);
    const { uploads = {}, downgrades: asked = Object.keys(uploads) } = reach;
    const downgrades =
      asked === 'all' ? [] : await this.#deps.wayBack.unasked(content, all, asked, subset !== undefined);
    const foreign = this.foreign(asWritten(content), scope);
    const isOwn = (name: string): boolean =>
      scopeListHas(scope?.services, name) && !foreign.has(name) && !subset?.held?.includes(name);
    const own = all.filter((name) => isOwn(name) && !downgrades.some(({ service }) => service === name));
    const owned = only || own.length === all.length ? all : await rollouts.ownership(content, own);
    const warnings = new Set(
      downgrades.filter(({ service }) => isOwn(service) && !owned.includes(service)).map(downgradeWarning),
    );
    return { owned, only: owned.length === all.length ? only : owned, warnings: [...warnings] };
  }

  /** `images`, but with the current pins for services that reach beyond the author's scope. */
  async keepForeign(
    images: RevisionImages,
    wanted: Pick<UnresolvedSpec, 'content' | 'scope'>,
  ): Promise<RevisionImages> {
    if (wanted.scope === undefined) return images;
    const previous = await this.#currentImages(wanted.content.spec);
    const foreign = this.foreign(wanted.content, wanted.scope);
    const kept = Object.entries(images).map(([service, pins]) => {
      const old = foreign.has(service) && Object.hasOwn(previous, service) ? previous[service] : undefined;
      return [
        service,
        Object.fromEntries(Object.entries(pins).map(([name, pin]) => [name, old?.[name] ?? pin])),
      ];
    });
    return Object.fromEntries(kept);
  }

  /** The dormant services once this spec, with its placement, has replaced the running one. Undefined: none. */
  async dormant(spec: Spec): Promise<DormantServices | undefined> {
    const { rollouts, nodes } = this.#deps;
    const { goodContent } = rollouts.versions;
    if (goodContent === undefined) return undefined;
    const dormant = dormantServices(namedAsIn(goodContent, spec), spec, nodes.places());
    return Object.keys(dormant).length === 0 ? undefined : dormant;
  }

  /** Instances that must stay can't give way to a service that takes their port. */
  async #checkPorts(
    { content, text }: UnresolvedSpec,
    placement: Placement,
    frozen: ReadonlySet<string>,
  ): Promise<void> {
    if (frozen.size === 0) return;
    const placed = withPlacement(content.spec, placement);
    const services = Object.entries(placed.services).map(([name, { count: _, ...fixed }]) => [name, fixed]);
    const spec = { ...placed, services: Object.fromEntries(services) };
    await checkPorts(spec, content.blueprints, this.#deps.nodes.addressedPlaces(), await documentOf(text));
  }

  /** Those of the running revision, or of the one that is being rolled out. */
  async #currentImages(spec: Spec): Promise<RevisionImages> {
    const { rollouts, manifests } = this.#deps;
    const revision = rollouts.versions.wanted;
    return (revision === 0 ? undefined : namedAsIn(await manifests.content(revision), spec).images) ?? {};
  }

  /** Services that may run somewhere outside the scope. */
  foreign(content: RevisionContent, scope: Scope | undefined): Set<string> {
    if (scope === undefined) return new Set();
    const places = withFuturePlaces(this.#deps.nodes.places(), [content]);
    const isForeign = ([service, definition]: [string, Spec['services'][string]]): boolean =>
      places.some((place) => runsOn(definition, place) && !inScope(scope, { site: place.site, service }));
    return new Set(
      Object.entries(content.spec.services)
        .filter(isForeign)
        .map(([name]) => name),
    );
  }
}

async function documentOf({ spec, file, document }: SpecText): Promise<YamlDocument> {
  return document ?? parseSpecYaml(spec, file);
}

/** Whether a spec has images to pin. */
export function hasContainers(spec: Spec, blueprints: BlueprintSet): boolean {
  return Object.values(spec.services).some(({ blueprint }) => blueprints.get(blueprint)?.process.container);
}

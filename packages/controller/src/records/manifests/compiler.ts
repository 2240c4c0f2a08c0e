import {
  canonicalJson,
  compileManifest,
  contentHash,
  formerNameAt,
  getOrAdd,
  type Manifest,
  type ManifestService,
  manifestContent,
  placementOf,
  type ServiceEntries,
  ShoalError,
} from '@shoal/common';
import type { NodePlace, RevisionContent } from './manifests.js';

/** A node's manifest at a revision. */
export interface CompiledManifest {
  readonly manifest: Manifest;
  /** Content hash, hex. */
  readonly hash: string;
  /** The hashed content, see `manifestContent`; shared by nodes with the same content. */
  readonly content: Buffer;
}

/** What the compilers of one content share, whatever their revisions' numbers are. */
export class CompiledServices {
  readonly entries: ServiceEntries = new Map();
  /** Their canonical JSON. */
  readonly texts: Map<ManifestService, string> = new Map();
}

/** Compiles the manifests of a spec. Equal services are compiled once, and so are equal nodes; most differ only by name. */
export class SpecCompiler {
  readonly #source: RevisionContent;
  readonly #clusterId: string;
  readonly #revision: number;
  readonly #services: CompiledServices;
  readonly #groups = new Map<string, CompiledManifest | ShoalError>();
  /** By site, then by name. */
  readonly #nodes = new Map<string, Map<string, CompiledManifest | ShoalError>>();
  #bytes = 0;

  /** `revision`: the number in the manifests. */
  constructor(
    source: RevisionContent,
    clusterId: string,
    revision: number,
    services: CompiledServices = new CompiledServices(),
  ) {
    this.#services = services;
    this.#source = source;
    this.#clusterId = clusterId;
    this.#revision = revision;
  }

  /** Size of all cached contents in bytes. */
  get bytes(): number {
    return this.#bytes;
  }

  /** The node's manifest, or the error if it can't be compiled for this node. */
  compile(node: NodePlace): CompiledManifest | ShoalError {
    const ofSite = this.#nodes.get(node.site) ?? new Map<string, CompiledManifest | ShoalError>();
    // A renamed node keeps what earlier revisions gave it, for example when a rollout is undone.
    const former = this.#revision === 0 ? undefined : formerNameAt(node, this.#revision);
    const key = former === undefined ? node.name : `${node.name} ${former.name}`;
    const known = ofSite.get(key);
    if (known !== undefined) return known;
    const shared = this.#shared({ name: former?.name ?? node.name, site: node.site });
    const made = ShoalError.is(shared)
      ? shared
      : { ...shared, manifest: { ...shared.manifest, node: node.name } };
    ofSite.set(key, made);
    this.#nodes.set(node.site, ofSite);
    return made;
  }

  /** The manifest of any node with the same content. */
  #shared(node: NodePlace): CompiledManifest | ShoalError {
    const placement = placementOf(this.#source.spec, node);
    const known = this.#groups.get(placement);
    if (known !== undefined) return known;
    const made = this.#make(node);
    if (!ShoalError.is(made)) this.#bytes += made.content.length;
    this.#groups.set(placement, made);
    return made;
  }

  #make(node: NodePlace): CompiledManifest | ShoalError {
    try {
      const [clusterId, revision] = [this.#clusterId, this.#revision];
      const { entries, texts } = this.#services;
      const manifest = compileManifest({ ...this.#source, clusterId, node, revision }, entries);
      const textOf = (entry: ManifestService): string => getOrAdd(texts, entry, () => canonicalJson(entry));
      const content = Buffer.from(manifestContent(manifest, textOf));
      return { manifest, hash: contentHash(content), content };
    } catch (error) {
      return ShoalError.from(error);
    }
  }
}

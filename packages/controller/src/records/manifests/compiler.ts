import {
  compileManifest,
  contentHash,
  formerNameAt,
  getOrAdd,
  type Manifest,
  placementOf,
  type ServiceEntries,
  ShoalError,
  sharedContent,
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
export class CompileCache {
  readonly entries: ServiceEntries = new Map();
  /** By placement. The manifests have the node and the revision that were compiled first. */
  readonly groups: Map<string, CompiledManifest | ShoalError> = new Map();
  /** Size of their contents. */
  bytes = 0;
}

/** Compiles the manifests of a spec. Equal services are compiled once, and so are equal nodes; most differ only by name. */
export class SpecCompiler {
  readonly #source: RevisionContent;
  readonly #clusterId: string;
  readonly #revision: number;
  readonly #cache: CompileCache;
  /** By site, then by name. */
  readonly #nodes = new Map<string, Map<string, CompiledManifest | ShoalError>>();

  /** `revision`: the number in the manifests. */
  constructor(
    source: RevisionContent,
    clusterId: string,
    revision: number,
    cache: CompileCache = new CompileCache(),
  ) {
    this.#cache = cache;
    this.#source = source;
    this.#clusterId = clusterId;
    this.#revision = revision;
  }

  /** Size of all cached contents in bytes. */
  get bytes(): number {
    return this.#cache.bytes;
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
      : { ...shared, manifest: { ...shared.manifest, node: node.name, revision: this.#revision } };
    ofSite.set(key, made);
    this.#nodes.set(node.site, ofSite);
    return made;
  }

  /** The manifest of any node with the same content. */
  #shared(node: NodePlace): CompiledManifest | ShoalError {
    return getOrAdd(this.#cache.groups, placementOf(this.#source.spec, node), () => this.#make(node));
  }

  #make(node: NodePlace): CompiledManifest | ShoalError {
    try {
      const [clusterId, revision] = [this.#clusterId, this.#revision];
      const manifest = compileManifest({ ...this.#source, clusterId, node, revision }, this.#cache.entries);
      const content = sharedContent(manifest);
      this.#cache.bytes += content.length;
      return { manifest, hash: contentHash(content), content };
    } catch (error) {
      return ShoalError.from(error);
    }
  }
}

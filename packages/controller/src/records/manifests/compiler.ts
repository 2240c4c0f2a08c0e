import {
  compileManifest,
  contentHash,
  formerNameAt,
  getOrAdd,
  type Manifest,
  type ManifestService,
  memoizeByIdentity,
  placementOf,
  type ServiceEntries,
  ShoalError,
  serviceHash,
  sharedContent,
  sharedContentHash,
} from '@shoal/common';
import { withInheritedData } from './inherited-data.js';
import type { NodePlace, RevisionContent } from './manifests.js';

/** A node's manifest at a revision. */
export interface CompiledManifest {
  /** Nodes with the same placement share the list of its services. */
  readonly manifest: Manifest;
  /** Content hash, hex. */
  readonly hash: string;
  /** The hashed content, see `manifestContent`; shared by nodes with the same content. */
  readonly content: Buffer;
}

/** What has been computed for a list of services so far. The bytes stay as long as an offer or a delta needs them. */
interface Content {
  hash?: string;
  bytes?: WeakRef<Buffer>;
}

/** How many contents are remembered; beyond that, all are dropped and computed again. */
const keptContents = 50_000;
/** By a digest of their services' hashes, so that a node which a revision doesn't change isn't hashed again. */
const contents = new Map<string, Content>();

const contentOf = memoizeByIdentity((services: readonly ManifestService[]): Content => {
  if (contents.size >= keptContents) contents.clear();
  return getOrAdd(contents, contentHash(services.map(serviceHash).join()), () => ({}));
});

/**
 * Hash and content are computed on first use. They take as long as the node has services, and most manifests never need
 * them: those of queued revisions, for example, are only compared by service.
 */
export class LazyManifest implements CompiledManifest {
  readonly manifest: Manifest;
  readonly #content: Content;

  /** @throws ShoalError like `canonicalJson` */
  constructor(manifest: Manifest) {
    this.manifest = manifest;
    this.#content = contentOf(manifest.services);
  }

  get hash(): string {
    this.#content.hash ??= sharedContentHash(this.manifest);
    return this.#content.hash;
  }

  get content(): Buffer {
    const bytes = this.#content.bytes?.deref() ?? sharedContent(this.manifest);
    this.#content.bytes = new WeakRef(bytes);
    return bytes;
  }
}

/** What the compilers of one content share, whatever their revisions' numbers are. */
export class CompileCache {
  readonly entries: ServiceEntries = new Map();
  /** By placement. The manifests have the node and the revision that were compiled first. */
  readonly groups: Map<string, CompiledManifest | ShoalError> = new Map();
}

/** Compiles the manifests of a spec. Equal services are compiled once, and so are equal nodes; most differ only by name. */
export class SpecCompiler {
  readonly #source: RevisionContent;
  readonly #clusterId: string;
  readonly #revision: number;
  readonly #cache: CompileCache;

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

  /** The node's manifest, or the error if it can't be compiled for this node. */
  compile(node: NodePlace): CompiledManifest | ShoalError {
    // A renamed node keeps what earlier revisions gave it, for example when a rollout is undone.
    const former = this.#revision === 0 ? undefined : formerNameAt(node, this.#revision);
    const shared = this.#shared({ name: former?.name ?? node.name, site: node.site, labels: node.labels });
    if (ShoalError.is(shared)) return shared;
    const { services: all } = shared.manifest;
    const services = node.inherits ? withInheritedData(all, node.inherits) : all;
    return new LazyManifest({ ...shared.manifest, services, node: node.name, revision: this.#revision });
  }

  /** The manifest of any node with the same content. */
  #shared(node: NodePlace): CompiledManifest | ShoalError {
    return getOrAdd(this.#cache.groups, placementOf(this.#source.spec, node), () => this.#make(node));
  }

  #make(node: NodePlace): CompiledManifest | ShoalError {
    try {
      const [clusterId, revision] = [this.#clusterId, this.#revision];
      const manifest = compileManifest({ ...this.#source, clusterId, node, revision }, this.#cache.entries);
      return new LazyManifest(manifest);
    } catch (error) {
      return ShoalError.from(error);
    }
  }
}

import type { Manifest } from '@shoal/common';
import { contentHash, ShoalError, serviceHash, sharedContent } from '@shoal/common';
import type { CompiledManifest } from './compiler.js';

type Compiled = CompiledManifest | ShoalError | undefined;

/** Revisions by service. */
export type ServiceRevisions = Readonly<Record<string, number>>;

/** Size of the cached contents, in bytes. */
const keptBytes = 32 * 1024 * 1024;

/** Puts manifests together from the services of several revisions. Nodes with the same content share the work. */
export class MixedManifests {
  readonly #known = new Map<string, CompiledManifest>();
  #bytes = 0;

  /** `at`: the node's manifest at a revision. The result has the highest of the revisions, and its order. */
  mix(at: (revision: number) => Compiled, base: number, byService: ServiceRevisions): Compiled {
    const sources = new Map<number, CompiledManifest>();
    for (const revision of new Set([base, ...Object.values(byService)].sort((a, b) => b - a))) {
      const compiled = at(revision);
      if (compiled === undefined || ShoalError.is(compiled)) return compiled;
      sources.set(revision, compiled);
    }
    const [newest] = sources.values();
    if (newest === undefined || sources.size === 1) return newest;
    const revisions = new Map(Object.entries(byService));
    const all = [...sources.values()].flatMap(({ manifest }) => manifest.services.map(({ name }) => name));
    const services = [...new Set(all)].flatMap(
      (name) =>
        sources.get(revisions.get(name) ?? base)?.manifest.services.find((one) => one.name === name) ?? [],
    );
    const manifest = { ...newest.manifest, services };
    const key = services.map((service) => serviceHash(service)).join();
    return { ...(this.#known.get(key) ?? this.#add(key, manifest)), manifest };
  }

  #add(key: string, manifest: Manifest): CompiledManifest {
    const content = sharedContent(manifest);
    this.#bytes += content.length;
    if (this.#bytes > keptBytes) {
      this.#known.clear();
      this.#bytes = content.length;
    }
    const compiled = { manifest, content, hash: contentHash(content) };
    this.#known.set(key, compiled);
    return compiled;
  }
}

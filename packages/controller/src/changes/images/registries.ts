import {
  type ImageReference,
  jsonObject,
  type ProxySettings,
  type RegistryAccess,
  sha256,
} from '@shoal/common';
import { isTemporary } from '@shoal/common/export';
import {
  type Architectures,
  architecturesOf,
  isDigest,
  manifestTypes,
  readManifest,
} from './image-manifest.js';
import { RegistryError } from './registry-error.js';
import { RepositoryClient } from './repository-client.js';

/** What a tag points to. */
export interface ResolvedTag {
  readonly digest: string;
  readonly architectures: Architectures;
}

/** How long to try. */
export interface RetryPolicy {
  /** For all requests about one name. */
  readonly timeoutMs: number;
  /** The pause before each retry of a request. */
  readonly pausesMs: readonly number[];
}

export interface ResolveOptions extends RetryPolicy {
  readonly access: RegistryAccess;
  readonly proxy?: ProxySettings | undefined;
  /** Digests that were checked before. Their manifests aren't read again. */
  readonly known: ReadonlySet<string>;
}

const mostRemembered = 1000;

/** Resolves tags. It reads as few manifests as it can: Docker Hub counts GET as a pull, but not HEAD. */
export class Registries {
  /** By digest, oldest first. */
  readonly #architectures = new Map<string, Architectures>();

  /** @throws RegistryError */
  async resolve(reference: ImageReference, options: ResolveOptions): Promise<ResolvedTag> {
    const { access, proxy, known, timeoutMs, pausesMs } = options;
    const signal = AbortSignal.timeout(timeoutMs);
    const client = new RepositoryClient(reference, { access, proxy, pausesMs, signal });
    try {
      return await this.#resolve(client, reference.tag ?? 'latest', known);
    } catch (thrown) {
      if (!signal.aborted) throw thrown;
      throw new RegistryError('silent', `${reference.registry} didn't answer within ${timeoutMs / 1000} s.`);
    }
  }

  async #resolve(client: RepositoryClient, tag: string, known: ReadonlySet<string>): Promise<ResolvedTag> {
    const head = await client.ask('HEAD', `manifests/${tag}`, manifestTypes);
    // After other errors, GET may work, or has an explanation in its body.
    if ([401, 403, 404].includes(head.status) || (isTemporary(head.status) && head.status !== 501))
      throw client.errorOf(head);
    const announced = head.status === 200 ? head.headers['docker-content-digest'] : undefined;
    if (isDigest(announced)) {
      const architectures = this.#architectures.get(announced) ?? (known.has(announced) ? 'any' : undefined);
      if (architectures !== undefined) return { digest: announced, architectures };
    }
    const body = await client.get(`manifests/${isDigest(announced) ? announced : tag}`, manifestTypes);
    const manifest = readManifest(body.toString());
    if (isDigest(announced)) verify(body, announced);
    const digest = digestOf(body);
    const architectures =
      this.#architectures.get(digest) ??
      ('config' in manifest ? await readConfig(client, manifest.config) : manifest.architectures);
    this.#architectures.set(digest, architectures);
    const [oldest = ''] = this.#architectures.keys();
    if (this.#architectures.size > mostRemembered) this.#architectures.delete(oldest);
    return { digest, architectures };
  }
}

async function readConfig(client: RepositoryClient, digest: string): Promise<Architectures> {
  const body = await client.get(`blobs/${digest}`, '*/*');
  verify(body, digest);
  return architecturesOf([jsonObject(body.toString())]);
}

function digestOf(body: Buffer): string {
  return `sha256:${sha256(body)}`;
}

function verify(body: Buffer, digest: string): void {
  if (digestOf(body) !== digest)
    throw new RegistryError('unavailable', `The registry sent content that doesn't match ${digest}.`);
}

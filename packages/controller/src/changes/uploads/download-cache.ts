import { setTimeout as delay } from 'node:timers/promises';
import {
  defaultDownloadBytes,
  getOrAdd,
  sha256 as hashOf,
  messageOf,
  type ProxySettings,
  ShoalError,
} from '@shoal/common';
import { byController } from '../../base/callers/actor.js';
import { OutgoingError } from '../../base/outgoing/outgoing-error.js';
import { stream } from '../../base/outgoing/send.js';
import { getJson } from '../../base/store/json.js';
import { avoidLocal } from '../images/local-addresses.js';
import { type UploadRecord, uploadKey } from './catalog.js';
import type { Download } from './manifest-downloads.js';
import { partialName } from './upload-files.js';
import type { Uploads, UploadsDeps } from './uploads.js';

/** How long a node's request waits for a fetch. It must end well before the node's deadline. */
const waitMs = 5000;
/** Nodes that are between two requests get the failure too, instead of starting another fetch. */
const keepFailureMs = 2000;
const checkQuotaEveryBytes = 8 * 2 ** 20;

export type DownloadCacheDeps = UploadsDeps & {
  readonly config: { readonly proxy?: ProxySettings | undefined };
};

/** Fetches downloads for nodes that can't reach them, and keeps each as an upload of its service. */
export class DownloadCache {
  readonly #deps: DownloadCacheDeps;
  readonly #uploads: Uploads;
  readonly #jobs = new Map<string, Promise<void>>();
  readonly #stopping = new AbortController();

  constructor(deps: DownloadCacheDeps, uploads: Uploads) {
    this.#deps = deps;
    this.#uploads = uploads;
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await Promise.allSettled(this.#jobs.values());
  }

  /** Like `Uploads.part`, also for the downloads in the node's manifests. `pending`: ask again. */
  async part(
    node: string,
    sha256: string,
    offset: number,
  ): Promise<{ data?: Buffer; bytes?: number; pending?: true }> {
    const { uploadCatalog } = this.#deps;
    const named = (await uploadCatalog.isFor(node, sha256))
      ? []
      : (await uploadCatalog.downloads(node)).filter((one) => one.sha256 === sha256);
    const isStored = await Promise.all(named.map((one) => this.#isStored(one)));
    const stored = named.find((_, index) => isStored[index]);
    const download = stored ?? named[0];
    if (download === undefined) return await this.#uploads.part(node, sha256, offset);
    const part = stored && offset > 0 && (await this.#uploads.read(sha256, offset).catch(() => undefined));
    if (part) return part;
    const pending = await Promise.race([
      this.#provide(download, stored !== undefined),
      delay(waitMs, true, { ref: false }),
    ]);
    return pending ? { pending } : await this.#uploads.read(sha256, offset);
  }

  /** Everyone can read checksums in the spec, so naming one must not give access to somebody's release. */
  async #isStored({ service, sha256, takesUploads }: Download): Promise<boolean> {
    const record = await getJson<UploadRecord>(this.#deps.store, uploadKey(service, sha256));
    return record !== undefined && (!takesUploads || record.value.uploadedBy === byController.name);
  }

  /** Resolves when a controller has an intact copy. Nodes that ask at the same time share the work. */
  #provide(download: Download, isStored: boolean): Promise<void> {
    const { service, sha256, url, takesUploads } = download;
    const { uploadReplicas } = this.#deps;
    const key = hashOf(`${service} ${sha256} ${url} ${isStored}`).slice(0, 32);
    const run = async (): Promise<void> => {
      try {
        const isIntact =
          isStored && ((await uploadReplicas.local.verify(sha256)) || (await uploadReplicas.read(sha256, 0)));
        if (!isIntact) await this.#download(download, key);
        this.#jobs.delete(key);
      } catch (thrown) {
        // For any other error than `upload-missing`, the node asks the next leader.
        this.#stopping.signal.throwIfAborted();
        setTimeout(() => this.#jobs.delete(key), keepFailureMs).unref();
        const command = `shoal ${takesUploads ? 'deploy' : 'upload add'} ${service} FILE`;
        throw new ShoalError(
          'upload-missing',
          `${reasonOf(thrown)}. To provide the file yourself: ${command}`,
        );
      }
    };
    return getOrAdd(this.#jobs, key, run);
  }

  async #download({ service, sha256, url }: Download, sender: string): Promise<void> {
    if (url === undefined)
      throw new Error("it doesn't fetch URLs that need secrets, headers or a node's facts");
    const {
      config,
      uploadReplicas: { local },
    } = this.#deps;
    const answer = await stream(url, {
      proxy: config.proxy,
      variables: 'always',
      isTransfer: true,
      maxBytes: defaultDownloadBytes,
      redirects: 5,
      guard: ({ hostname }) => avoidLocal(hostname),
      signal: this.#stopping.signal,
    });
    const transfer = { sha256, sender, bytes: 0 };
    try {
      // A controller that was killed may have left a part.
      await local.remove(partialName(transfer));
      let checkAt = 0;
      for await (const chunk of answer.body) {
        if (answer.status !== 200) break;
        const offset = transfer.bytes;
        transfer.bytes += chunk.length;
        await local.write({ ...transfer, offset, data: chunk.toString('base64') });
        if (offset < checkAt) continue;
        await this.#uploads.checkQuota(transfer, service);
        checkAt += checkQuotaEveryBytes;
      }
      if (answer.status !== 200) throw new Error(`the server answered ${answer.status}`);
      await this.#uploads.checkQuota(transfer, service);
      await local.commit(transfer);
    } finally {
      await local.remove(partialName(transfer));
    }
    await this.#uploads.record({ service, name: service, sha256, bytes: transfer.bytes }, byController);
  }
}

function reasonOf(thrown: unknown): string {
  if (ShoalError.is(thrown) && thrown.reason === 'upload-damaged')
    return "the file doesn't match its checksum";
  if (!(thrown instanceof OutgoingError)) return messageOf(thrown);
  if (thrown.failure === 'guard') return "it doesn't fetch from its own local addresses";
  const isUnreachable = thrown.failure === 'connection' || thrown.failure === 'timeout';
  return `${thrown.message}${isUnreachable ? '; check "proxy" in controller.yaml' : ''}`;
}

import {
  defaultDownloadBytes,
  formatBytes,
  sha256 as hashOf,
  isChecksum,
  type OperationInput,
  type OperationOutput,
  plainText,
  type SerialQueue,
  ShoalError,
  scopeListHas,
  shortUpload,
  type UploadView,
} from '@shoal/common';
import { type Caller, outsideScope } from '../../base/callers/outside-scope.js';
import { putJson } from '../../base/store/json.js';
import type { Store } from '../../base/store/store.js';
import { type UploadCatalog, type UploadRecord, uploadKey } from './catalog.js';
import { checkArchive } from './check-archive.js';
import { quotaError, type Share, unfinishedBytes } from './quota.js';
import type { UploadReplicas } from './replicas.js';
import type { UploadSettings } from './settings.js';
import { partialName, type Transfer } from './upload-files.js';

/** An unfinished upload that has received nothing for this long gives way to one that needs its space. */
const abandonedAfterMs = 5 * 60_000;

export interface UploadsDeps {
  readonly config: { readonly uploads: UploadSettings };
  readonly store: Store;
  readonly uploadCatalog: UploadCatalog;
  readonly uploadReplicas: UploadReplicas;
  /** Shared with commits, so that no revision starts to use an upload while it is removed. */
  readonly queue: SerialQueue;
  readonly now: () => number;
}

/** Receives, lists, serves and removes uploads. Each operation checks the caller's scope itself. */
export class Uploads {
  readonly #deps: UploadsDeps;

  constructor(deps: UploadsDeps) {
    this.#deps = deps;
  }

  /** @throws ShoalError `upload-too-large`, `upload-no-space`, `outside-scope` */
  async write(
    input: OperationInput<'upload.write'>,
    caller: Caller,
  ): Promise<OperationOutput<'upload.write'>> {
    const { offset = 0, data = '' } = input;
    const transfer = transferOf(input, caller);
    if (offset === 0 && (await this.#has(transfer, caller))) return { offset: transfer.bytes };
    // For each part: uploads that begin together all fit at first.
    await this.checkQuota(transfer, input.service, caller);
    return { offset: await this.#deps.uploadReplicas.local.write({ ...transfer, offset, data }) };
  }

  /** @throws ShoalError like `write`, `UploadFiles.commit` and `checkArchive` */
  async add(
    input: OperationInput<'upload.add'>,
    caller: Caller,
    signal: AbortSignal,
  ): Promise<OperationOutput<'upload.add'>> {
    const { uploadReplicas } = this.#deps;
    const transfer = transferOf(input, caller);
    if (!(await this.#has(transfer, caller))) {
      await this.checkQuota(transfer, input.service, caller);
      await uploadReplicas.local.commit(transfer);
    }
    checkArchive(input.name, (await this.read(input.sha256, 0)).data);
    const reference = await this.record(input, caller);
    const problems = await uploadReplicas.replicate([input.sha256], signal);
    return { reference, warnings: problems.map((problem) => `A controller has no copy yet. ${problem}`) };
  }

  /** Lists a stored file as an upload of a service, and returns its reference. */
  async record(
    { service, name, fileName, sha256, bytes }: OperationInput<'upload.add'>,
    caller: Caller,
  ): Promise<string> {
    const { store, queue, now } = this.#deps;
    const reference = `${name}@sha256:${sha256}`;
    const record: UploadRecord = {
      reference,
      ...(fileName && { fileName: plainText(fileName, 255) }),
      service,
      sha256,
      bytes,
      uploadedAt: now(),
      uploadedBy: caller.name,
    };
    await queue.run(() => store.transact({ writes: [putJson(uploadKey(service, sha256), record)] }));
    return reference;
  }

  /** Newest first. */
  async list(service: string | undefined, caller: Caller): Promise<UploadView[]> {
    const { uploadCatalog, uploadReplicas, config } = this.#deps;
    if (service !== undefined) checkScope(service, caller);
    const records = (await uploadCatalog.records(caller)).filter(
      (one) => (service ?? one.service) === one.service,
    );
    if (records.length === 0) return [];
    const [history, inventories] = await Promise.all([uploadCatalog.uses(), uploadReplicas.inventories()]);
    const needed = uploadCatalog.neededRevisions();
    return records.map((record) => {
      const revisions = history.get(record.sha256) ?? [];
      return {
        ...record,
        revision: revisions.at(-1) ?? 0,
        inUse: revisions.some((revision) => needed.has(revision)),
        ...(revisions.length === 0 && { expiresAt: record.uploadedAt + config.uploads.keepUnusedMs }),
        copies: inventories.filter(({ files }) => files.has(record.sha256)).length,
      };
    });
  }

  /** Of all callers together. */
  async unfinishedBytes(): Promise<number> {
    return unfinishedBytes(await this.#deps.uploadReplicas.local.list());
  }

  /** @throws ShoalError `upload-missing`, `upload-in-use`, `outside-scope` */
  remove(
    { service, sha256, force }: OperationInput<'upload.remove'>,
    caller: Caller,
  ): Promise<OperationOutput<'upload.remove'>> {
    const { store, uploadCatalog, uploadReplicas, queue } = this.#deps;
    return queue.run(async () => {
      const found = (await this.list(service, caller)).find((one) => one.sha256 === sha256);
      if (found === undefined)
        throw new ShoalError('upload-missing', `Service ${service} has no such upload`, {
          hint: 'List them: shoal upload ls',
        });
      const { reference, revision, inUse } = found;
      if (inUse || (revision > 0 && !force))
        throw new ShoalError('upload-in-use', `Revision ${revision} uses ${shortUpload(reference)}`, {
          hint: inUse
            ? 'Nodes run it, or need it for a retry or an undo.'
            : "To remove it anyway, add --force. Then that revision can't be restored.",
        });
      await store.transact({ writes: [{ type: 'delete', key: uploadKey(service, sha256) }] });
      if (!(await uploadCatalog.records()).some((one) => one.sha256 === sha256))
        for (const { replica } of await uploadReplicas.inventories()) await replica.remove(sha256);
      return { reference };
    });
  }

  /** The next bytes for a node, and the size of the whole file. @throws ShoalError `upload-missing` */
  async part(node: string, sha256: string, offset: number): Promise<{ data: Buffer; bytes: number }> {
    if (!(await this.#deps.uploadCatalog.isFor(node, sha256)))
      throw new ShoalError('upload-missing', `no service on ${node} names this checksum in the spec`);
    return await this.read(sha256, offset);
  }

  /** Like `part`, for a caller that has checked the node's right. */
  async read(sha256: string, offset: number): Promise<{ data: Buffer; bytes: number }> {
    const part = await this.#deps.uploadReplicas.read(sha256, offset);
    if (part === null)
      throw new ShoalError(
        'upload-missing',
        'no controller has it. Upload it again: shoal deploy SERVICE PATH',
      );
    return { data: Buffer.from(part.data, 'base64'), bytes: part.bytes };
  }

  /** Specs show checksums to everyone, so a caller must send a file that belongs to others. */
  async #has({ sha256, bytes }: Transfer, caller: Caller): Promise<boolean> {
    const { uploadCatalog, uploadReplicas } = this.#deps;
    const records = await uploadCatalog.records(caller);
    return (
      records.some((one) => one.sha256 === sha256 && one.bytes === bytes) &&
      uploadReplicas.local.verify(sha256)
    );
  }

  /** Removes abandoned uploads, the oldest first, until the transfer fits. @throws ShoalError `upload-no-space` */
  async checkQuota(transfer: Transfer, service: string, caller?: Caller): Promise<void> {
    const { config, uploadReplicas, now } = this.#deps;
    const share = await this.#shareOf(transfer, service, caller);
    let files = (await uploadReplicas.local.list())
      .filter(({ file }) => file !== partialName(transfer) && file !== transfer.sha256)
      .sort((a, b) => a.modifiedAt - b.modifiedAt);
    for (;;) {
      const error = quotaError(files, transfer.bytes, config.uploads.maxBytes, share);
      if (error === undefined) return;
      const oldest = files.find(({ file }) => !isChecksum(file));
      if (oldest === undefined || now() - oldest.modifiedAt < abandonedAfterMs) throw error;
      await uploadReplicas.local.remove(oldest.file);
      files = files.filter((one) => one !== oldest);
    }
  }

  /** All services of a scope count together. Undefined: there is nobody to share with. */
  async #shareOf({ sender }: Transfer, service: string, caller?: Caller): Promise<Share | undefined> {
    const records = await this.#deps.uploadCatalog.records(caller);
    const isScoped = caller?.scope !== undefined;
    const own = records.filter((one) => isScoped || one.service === service);
    if (!isScoped && own.length === records.length) return undefined;
    const checksums = new Set(own.map(({ sha256 }) => sha256));
    return {
      owner: isScoped ? 'your services' : service,
      has: (file) => checksums.has(file) || file.endsWith(`.${sender}`),
    };
  }
}

function checkScope(service: string, caller: Caller): void {
  if (!scopeListHas(caller.scope?.services, service)) throw outsideScope(caller, `service ${service}`);
}

function transferOf({ service, sha256, bytes }: OperationInput<'upload.write'>, caller: Caller): Transfer {
  checkScope(service, caller);
  if (bytes <= defaultDownloadBytes) return { sha256, bytes, sender: hashOf(caller.name).slice(0, 32) };
  throw new ShoalError(
    'upload-too-large',
    `The upload has ${formatBytes(bytes)}, but the limit is ${formatBytes(defaultDownloadBytes)}`,
  );
}

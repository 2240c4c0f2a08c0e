import {
  checkPackageUpload,
  type OperationInput,
  type OperationOutput,
  type PackageUpload,
  readPackageKeys,
  ShoalError,
} from '@shoal/common';
import { partialName, type Transfer, type UploadFiles } from '../../changes/uploads/upload-files.js';
import type { stageAsRoot } from './controller-host.js';
import type { Upgrades } from './upgrades.js';

export interface PackageUploadsDeps {
  readonly files: Pick<UploadFiles, 'write' | 'readPartial' | 'remove'>;
  readonly upgrades: Pick<Upgrades, 'whileIdle'>;
  /** undefined: the controller wasn't installed from packages. */
  readonly stage: typeof stageAsRoot | undefined;
  readonly keysFile: string;
  readonly version: string;
}

/**
 * Collects the parts of Shoal's own packages, and passes them to root's helper. They stay unfinished files among the
 * uploads, so abandoned ones are removed after a day.
 */
export class PackageUploads {
  readonly #deps: PackageUploadsDeps;

  constructor(deps: PackageUploadsDeps) {
    this.#deps = deps;
  }

  /** @throws ShoalError like `checkPackageUpload`, before anything is stored */
  async write({
    offset = 0,
    data = '',
    ...upload
  }: OperationInput<'upgrade.write'>): Promise<OperationOutput<'upgrade.write'>> {
    this.#requireHelper();
    return { offset: await this.#deps.files.write({ ...(await this.#transferOf(upload)), offset, data }) };
  }

  /** The controller's copies are removed afterwards, also if the helper refuses them. */
  add({ packages }: OperationInput<'upgrade.add'>): Promise<OperationOutput<'upgrade.add'>> {
    const { files, upgrades } = this.#deps;
    return upgrades.whileIdle(async () => {
      const stage = this.#requireHelper();
      const transfers = await Promise.all(packages.map((upload) => this.#completeTransferOf(upload)));
      async function* content(): AsyncIterable<Uint8Array> {
        for (const transfer of transfers) yield* files.readPartial(transfer);
      }
      try {
        return { packages: await stage(packages, content()) };
      } finally {
        for (const transfer of transfers) await files.remove(partialName(transfer));
      }
    });
  }

  #requireHelper(): typeof stageAsRoot {
    if (this.#deps.stage !== undefined) return this.#deps.stage;
    throw new ShoalError(
      'upgrade-impossible',
      "Uploads are refused, because the controller doesn't run from Shoal's Debian packages",
      {
        hint: "As root on the controller's host, run: shoal upgrade add FILE...",
      },
    );
  }

  async #transferOf(upload: PackageUpload): Promise<Transfer> {
    const { keysFile, version } = this.#deps;
    const { sha256 } = checkPackageUpload(upload, { trusted: await readPackageKeys(keysFile), version });
    return { sha256, bytes: upload.bytes, sender: 'upgrade' };
  }

  async #completeTransferOf(upload: PackageUpload): Promise<Transfer> {
    const { offset } = await this.write(upload);
    if (offset === upload.bytes) return await this.#transferOf(upload);
    throw new ShoalError(
      'upload-incomplete',
      `The upload of ${upload.name} was cut off after ${offset} of ${upload.bytes} bytes`,
      {
        hint: 'Upload it again. It continues where it stopped.',
      },
    );
  }
}

import { setTimeout as delay } from 'node:timers/promises';
import { status } from '@grpc/grpc-js';
import { coded, fromServiceError, type LinkClient, ownPlatform, ShoalError } from '@shoal/common';
import type { ControllerPackages } from '../../converge/context/controller-packages.js';
import { StepError, TransientError } from '../../host/step-error.js';
import { downloadFile, type FetchPart, overLink } from '../../upkeep/upgrade/download.js';

const findTimeoutMs = 15_000;
/** A download waits this long for the link, which is enough for a restart or a new leader. */
const longestOutageMs = 30_000;
const unreachable = coded('controller-unreachable', {});

/** The controller's repository, over the link that is open at that moment. */
export function linkPackages(client: () => LinkClient | undefined): ControllerPackages {
  return {
    async find(name) {
      const query = { name, ...(await ownPlatform()) };
      const link = client();
      if (link === undefined) throw new TransientError(unreachable);
      return await new Promise((resolve, reject) => {
        link.FindPackages(query, { deadline: Date.now() + findTimeoutMs }, (failure, found) => {
          if (!failure) resolve(found?.packages ?? []);
          else
            reject(
              new TransientError(
                coded('package-lookup-failed', {
                  detail: `the controller didn't list its packages: ${fromServiceError(failure).message}`,
                }),
              ),
            );
        });
      });
    },
    async download(one, path, signal) {
      if (await downloadFile(one, path, withOutageLimit(overLink(client, true)), signal)) return;
      throw new StepError(coded('controller-package-checksum', { name: one.name }));
    },
    async readUpload({ name, ...request }, signal) {
      for (
        let deadline = Date.now() + longestOutageMs;
        Date.now() < deadline;
        await delay(500, undefined, { signal })
      ) {
        signal.throwIfAborted();
        const link = client();
        if (link === undefined) continue;
        const part = await new Promise<{ data: Buffer; bytes: number; pending?: boolean } | undefined>(
          (resolve, reject) => {
            link.FetchUpload(request, { deadline }, (failure, found) => {
              if (failure?.code !== status.NOT_FOUND) resolve(found);
              else
                reject(
                  new StepError(coded('upload-missing', { name, detail: fromServiceError(failure).message })),
                );
            });
          },
        );
        if (part?.pending) deadline = Date.now() + longestOutageMs;
        else if (part !== undefined) return part;
      }
      throw new TransientError(unreachable);
    },
    async downloadImage(name, archive, path, signal) {
      const fetchPart = withOutageLimit(overLink(client, true));
      const matches = await downloadFile(archive, path, fetchPart, signal, { resume: true }).catch(
        (error: unknown) => {
          if (!(error instanceof ShoalError && error.code === 'not_found')) throw error;
          throw new StepError(coded('controller-image-missing', { image: name }));
        },
      );
      if (!matches) throw new StepError(coded('controller-image-damaged', { image: name }));
    },
  };
}

function withOutageLimit(fetchPart: FetchPart): FetchPart {
  let answeredAt = performance.now();
  return async (sha256, offset) => {
    const part = await fetchPart(sha256, offset);
    if (part !== undefined) answeredAt = performance.now();
    else if (performance.now() - answeredAt > longestOutageMs) throw new TransientError(unreachable);
    return part;
  };
}

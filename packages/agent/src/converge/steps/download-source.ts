import { shortUpload } from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import type { ControllerPackages } from '../context/controller-packages.js';
import type { RenderedDownload } from '../model/rendered.js';
import { ask, shownUrl, Unanswered } from './http-get.js';

/** The rest of a file, or all of it. */
export interface Body {
  /** False: it starts at the file's first byte. */
  readonly isRest: boolean;
  /** In bytes; NaN if it is unknown. */
  readonly length: number;
  readonly chunks: AsyncIterable<Buffer>;
  readonly close?: () => void;
}

/** Where a download comes from. It fails with Unanswered if a retry may help, otherwise with a StepError. */
export interface DownloadSource {
  /** Safe to show. */
  readonly name: string;
  open(from: number, signal: AbortSignal): Promise<Body>;
}

/** The step's URL, or the controller for an upload. */
export function downloadSource(
  step: RenderedDownload,
  controller: ControllerPackages | undefined,
): DownloadSource {
  return step.upload === undefined ? urlSource(step) : uploadSource(step.upload, step.sha256, controller);
}

function urlSource({ url, headers }: RenderedDownload): DownloadSource {
  return {
    name: shownUrl(url),
    async open(from, signal) {
      const response = await ask(url, from, signal, headers);
      async function* chunks(): AsyncGenerator<Buffer> {
        try {
          yield* response;
        } catch (thrown) {
          throw Unanswered.of(url, thrown);
        }
      }
      const length = Number(response.headers['content-length']);
      return {
        isRest: response.statusCode === 206,
        length,
        chunks: chunks(),
        close: () => response.destroy(),
      };
    },
  };
}

function uploadSource(
  reference: string,
  sha256: string,
  controller: ControllerPackages | undefined,
): DownloadSource {
  const name = `the upload ${shortUpload(reference)}`;
  return {
    name,
    async open(from, signal) {
      if (controller === undefined)
        throw new StepError(`${name} needs a controller. On a standalone host, use a URL`);
      const read = (offset: number) => controller.readUpload({ name, sha256, offset }, signal);
      const first = await read(from);
      async function* chunks(): AsyncGenerator<Buffer> {
        for (let [{ data }, offset] = [first, from]; data.length > 0; { data } = await read(offset)) {
          yield data;
          offset += data.length;
        }
      }
      return { isRest: true, length: first.bytes - from, chunks: chunks() };
    },
  };
}

import { bypassesProxy, coded, shortUpload } from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import type { ControllerPackages } from '../context/controller-packages.js';
import type { RenderedDownload } from '../model/rendered.js';
import { httpGet, RetryableHttpError, shownUrl } from './http-get.js';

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
  /** `output` receives progress lines. */
  open(from: number, signal: AbortSignal, output: (line: string) => void): Promise<Body>;
}

/** The step's URL, or the controller: for an upload, and if the URL can't be reached. */
export function downloadSource(
  step: RenderedDownload,
  controller: ControllerPackages | undefined,
): DownloadSource {
  const { upload, url, sha256 } = step;
  if (upload !== undefined) return controllerSource(`the upload ${shortUpload(upload)}`, sha256, controller);
  // Neither a proxy nor the controller can reach this host's loopback.
  if (bypassesProxy(new URL(url))) return urlSource(step);
  return withFallback(
    urlSource(step),
    controller && controllerSource('it from the controller', sha256, controller),
  );
}

function withFallback(direct: DownloadSource, fallback: DownloadSource | undefined): DownloadSource {
  const advice = 'If this node needs a proxy, check "proxy" in its agent.yaml';
  let refusal: StepError | undefined;
  return {
    name: direct.name,
    open: (from, signal, output) =>
      direct.open(from, signal, output).catch(async (failure: unknown) => {
        if (!(failure instanceof RetryableHttpError) || signal.aborted) throw failure;
        if (fallback === undefined) throw failure.and(advice);
        if (refusal === undefined) {
          output(`${failure.message}; downloading through the controller`);
          try {
            return await fallback.open(from, signal, output);
          } catch (thrown) {
            refusal = StepError.of(thrown);
          }
        }
        throw failure.and(`${advice}. Also, ${refusal.message}`, refusal.transient);
      }),
  };
}

function urlSource({ url, headers }: RenderedDownload): DownloadSource {
  return {
    name: shownUrl(url),
    async open(from, signal) {
      const response = await httpGet(url, from, signal, headers);
      async function* chunks(): AsyncGenerator<Buffer> {
        try {
          yield* response;
        } catch (thrown) {
          throw RetryableHttpError.of(url, thrown);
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

function controllerSource(
  name: string,
  sha256: string,
  controller: ControllerPackages | undefined,
): DownloadSource {
  return {
    name,
    async open(from, signal) {
      if (controller === undefined) throw new StepError(coded('download-needs-controller', { source: name }));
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

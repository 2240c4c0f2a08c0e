import { mkdir, rm, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import type { HostAccess } from '../context/host-access.js';
import type { StepContext } from '../context/step-handler.js';
import { imagesOf } from '../images/fetch-image.js';
import type { RenderedDownload, RenderedImage, RenderedStep } from '../model/rendered.js';
import { downloadSource } from '../steps/download-source.js';
import { fetchFile } from '../steps/fetch-file.js';
import { readyStep } from '../steps/run-step.js';
import { withTimeout } from '../steps/timeout.js';

type FetchedStep = RenderedDownload | RenderedImage;

/** Whether the step's content can be fetched without touching what runs. */
export function isFetched(step: RenderedStep): step is FetchedStep {
  return step.type === 'download' || step.type === 'image';
}

/** Fetches a step's content: an image for podman, a download into `paths.ahead`. */
export async function fetchStep(step: FetchedStep, context: StepContext, host: HostAccess): Promise<void> {
  const directory = host.paths.ahead;
  await mkdir(directory, { recursive: true, mode: 0o700 });
  if (step.type === 'image') {
    const images = imagesOf(context.service.name, join(directory, 'images'), host);
    return await readyStep(step, { ...context, images, packages: host.packages });
  }
  // The step's target may be on a larger disk, and running services need room on this one.
  const { bavail, bsize } = await statfs(directory);
  const maxBytes = Math.min(step.maxBytes, Math.floor((bavail * bsize) / 2));
  const partial = join(directory, step.sha256);
  try {
    await withTimeout(step.timeoutMs, context, ({ clock, signal, output }) =>
      fetchFile({ source: downloadSource(step, host.packages), partial, maxBytes, clock, signal, output }),
    );
  } catch (thrown) {
    await rm(partial, { force: true });
    throw thrown;
  }
}

import { formatBytes, formatImageReference } from '@shoal/common';
import { holds, type StepContext, type StepHandler } from '../context/step-handler.js';
import { archiveOf, fetchImage } from '../images/fetch-image.js';
import { hasImage } from '../images/podman.js';
import type { RenderedImage } from '../model/rendered.js';

/**
 * podman has a container's image. It is fetched in `ready`, so that a failure leaves the service untouched. An
 * undo keeps it for the next try; `ImageCleanup` removes it later.
 */
export const imageHandler: StepHandler<RenderedImage, Record<string, never>> = {
  async check(step, { ask }) {
    const archive = archiveOf(step);
    if (await hasImage(step.localName, ask)) return holds;
    const name = formatImageReference(step.reference);
    const difference =
      archive === undefined
        ? `pull ${name}`
        : `load ${name} from the controller (${formatBytes(archive.bytes)})`;
    return { holds: false, difference };
  },

  ready: fetchIfMissing,

  async prepareUndo() {
    return {};
  },

  async apply(step, context) {
    // A resumed attempt skips `ready`.
    await fetchIfMissing(step, context);
    return `stored as ${step.localName}`;
  },

  async undo() {
    return 'the image is kept';
  },
};

async function fetchIfMissing(step: RenderedImage, context: StepContext): Promise<void> {
  if (!(await hasImage(step.localName, context.ask))) await fetchImage(step, context);
}

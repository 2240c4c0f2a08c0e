import { formatImageReference } from '@shoal/common';
import type { RenderedImage } from '../render/rendered.js';
import { holds, mustRun, type StepHandler } from './handler.js';

const askMs = 60_000;
const pullMs = 60 * 60_000;

/** podman has a container's image. */
export const imageHandler: StepHandler<RenderedImage, Record<string, never>> = {
  async check({ reference, localName }, { ask }) {
    const found = await ask(['podman', 'image', 'exists', localName], { timeoutMs: askMs });
    return found.code === 0 ? holds : { holds: false, difference: `pull ${formatImageReference(reference)}` };
  },

  async prepareUndo() {
    return {};
  },

  async apply({ reference, pin, registry, localName }, { run }) {
    const name = formatImageReference(pin === undefined ? reference : { ...reference, digest: pin.digest });
    await mustRun(run, ['podman', 'pull', `--tls-verify=${!registry.insecure}`, name], { timeoutMs: pullMs });
    await mustRun(run, ['podman', 'tag', name, localName], { timeoutMs: askMs });
    return 'pulled';
  },

  async undo() {
    return 'kept';
  },
};

import type { RenderedService, RenderedStep } from '../model/rendered.js';

/** Whether a step only brings podman or the image to the host. That takes long, and disturbs no running process. */
export function isPreparation(
  { type }: RenderedStep,
  { process }: Pick<RenderedService, 'process'>,
): boolean {
  return process.container !== undefined && (type === 'package' || type === 'image');
}

import {
  createRedactor,
  type Manifest,
  type Redactor,
  type ServiceFileView,
  ShoalError,
} from '@shoal/common';
import { withoutSupplied } from '../certificates/supplied.js';
import type { HostRendering } from '../render/host-rendering.js';

/** So that the answer fits into a message, characters. */
const mostContent = 1_000_000;

/**
 * The files of a service in force. They are rendered with names in place of secrets, because a template can encode a
 * value beyond recognition.
 * @throws ShoalError, StepFailed
 */
export async function serviceFiles(
  name: string,
  manifest: Manifest | null,
  rendering: Pick<HostRendering, 'render'>,
  redactor: Redactor,
): Promise<ServiceFileView[]> {
  const service = manifest?.services.find((one) => one.name === name);
  if (manifest === null || service === undefined)
    throw new ShoalError('service-request-failed', `the node doesn't run ${name}`);
  const names = (service.secrets ?? []).map((secret) => ({ ...secret, value: `[secret ${secret.name}]` }));
  const { services } = await rendering.render({ ...manifest, services: [service] }, names);
  const hasKeys = service.certificates !== undefined || service.signingKeys !== undefined;
  // In a URL, the names are encoded like values.
  const readable = createRedactor(names);
  let room = mostContent;
  return services
    .flatMap((rendered) => withoutSupplied(rendered).steps)
    .flatMap((step) => (step.type === 'file' ? step : step.type === 'dropin' ? { ...step, mode: 0o644 } : []))
    .map(({ path, mode, content }) => {
      const isShown = content.length <= room && !(hasKeys && (mode & 0o004) === 0);
      if (isShown) room -= content.length;
      return {
        path,
        mode: mode.toString(8).padStart(4, '0'),
        ...(isShown && { content: readable.text(redactor.text(content)) }),
      };
    });
}

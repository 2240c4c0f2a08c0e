import { coded, kindOfService, type Manifest } from '@shoal/common';
import { readOnlyAdvice, readOnlyPathIn } from '../../host/read-only-path.js';
import type { StepFailed } from './step-failed.js';

/** Whether a service of the manifest runs in the sandbox of the blueprint `app`. */
export function isSandboxed(name: string, manifest: Manifest | null): boolean {
  const service = manifest?.services.find((one) => one.name === name);
  return service !== undefined && kindOfService(service) === 'application';
}

/** Adds the path and the parameter to the failure of an application that couldn't write somewhere. */
export function withSandboxAdvice(failure: StepFailed['failure'], manifest: Manifest): StepFailed['failure'] {
  // These steps run the application. In the others, the disk itself would be read-only.
  const isOwn = /^(prepare|task\.|run$|health$|surge|gate$|rehears)/.test(failure.step);
  const lines = isOwn && isSandboxed(failure.service, manifest) ? failure.output.split('\n') : [];
  const found = lines.flatMap((line) => readOnlyPathIn(line) ?? []);
  const best = found.findLast(({ path }) => path !== '') ?? found[0];
  return best ? { ...failure, ...coded('sandbox', { advice: readOnlyAdvice(best) }, failure) } : failure;
}

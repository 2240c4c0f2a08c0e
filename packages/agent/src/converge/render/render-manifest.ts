import { mkdir } from 'node:fs/promises';
import type { Manifest, ManifestService, PoolMemory } from '@shoal/common';
import type { SupervisorKind } from '../../host/config.js';
import type { Supplied } from '../certificates/supplied.js';
import type { DigestOf } from '../files/file-digest.js';
import type { TemplateFacts } from '../model/facts.js';
import type { RenderedService } from '../model/rendered.js';
import { StepFailed } from '../model/step-failed.js';
import { type ProxiesOn, type SizeOf, templateContext } from '../template/context.js';
import { RenderError, renderService } from './render-service.js';

/**
 * Renders all services of a manifest. Also creates their directories, because programs that validate a
 * configuration expect them. Throws StepFailed.
 */
export async function renderManifest(
  manifest: Manifest,
  facts: TemplateFacts,
  options: {
    readonly supervisor: SupervisorKind;
    readonly directoryOf: (service: string) => string;
    /** Where tasks record their runs. Default: in the service's directory. */
    readonly runsDirectory?: string;
    /** See the template context. */
    readonly keyedDigest?: DigestOf;
    readonly pools: PoolMemory;
    readonly sizeOf: SizeOf;
    readonly proxiesOn: ProxiesOn;
    /** The certificates and challenges of a service; default none. Throws StepFailed. */
    readonly suppliedOf?: (service: ManifestService) => Promise<Supplied | undefined>;
  },
): Promise<readonly RenderedService[]> {
  const services: RenderedService[] = [];
  for (const service of manifest.services) {
    const directory = options.directoryOf(service.name);
    const supplied = await options.suppliedOf?.(service);
    const context = templateContext(supplied?.service ?? service, facts, { ...options, directory });
    try {
      services.push(await renderService(service, context, supplied, options.runsDirectory));
      await mkdir(directory, { recursive: true, mode: 0o700 });
    } catch (thrown) {
      throw StepFailed.of(service.name, thrown instanceof RenderError ? thrown.step : 'render', thrown);
    }
  }
  return services;
}

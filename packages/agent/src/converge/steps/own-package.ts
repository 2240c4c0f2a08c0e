import { rm } from 'node:fs/promises';
import { isRedHat } from '../../host/host-facts.js';
import type { HostAccess } from '../context/host-access.js';
import type { RenderedPackage, RenderedService } from '../model/rendered.js';
import { checkContext } from './check-context.js';
import { applyStep, readyStep } from './run-step.js';

/** Installs a package that belongs to no service, from the same sources. Nothing undoes that. Rejects with a StepError. */
export async function installOwnPackage(name: string, host: HostAccess, signal: AbortSignal): Promise<void> {
  const step: RenderedPackage = {
    type: 'package',
    id: name,
    name,
    timeoutMs: 600_000,
    // What wireguard-tools recommends can be a whole kernel.
    recommends: false,
    ...(isRedHat() && { manager: 'dnf' }),
  };
  const service: RenderedService = {
    ...{
      name: 'shoal-agent',
      steps: [step],
      health: null,
      logs: [],
      metrics: [],
      confidential: false,
      digest: '',
    },
    process: { service: '', directory: '/', environment: {}, stopSignal: 'SIGTERM', stopTimeoutMs: 0 },
  };
  const context = checkContext(service, host, signal);
  const own = { ...context, packages: host.packages, directory: `${host.paths.dryRun}-packages` };
  try {
    await readyStep(step, own);
    await applyStep(step, own);
  } finally {
    await rm(own.directory, { recursive: true, force: true });
  }
}

import { isMapping, ShoalError } from '@shoal/common';
import type { AgentModules } from './agent-modules.js';

/** Ends the recording of the `services` in a request to the local API, or of all if there are none. */
export async function closePorts(
  source: AgentModules['source'],
  body: unknown,
): Promise<{ closed: string[] }> {
  if (source.mode !== 'standalone')
    throw new ShoalError('firewall-not-local', 'The controller decides when the ports of a cluster close', {
      hint: 'Run: shoal firewall close',
    });
  const services = isMapping(body) && Array.isArray(body['services']) ? body['services'].map(String) : [];
  return { closed: (await source.firewall?.close(services.length > 0 ? services : undefined)) ?? [] };
}

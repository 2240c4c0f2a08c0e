import { isDeepStrictEqual } from 'node:util';
import type { Manifest, NodeReport } from '@shoal/common';
import { Agent } from './agent.js';
import type { Converger, OfferOptions } from './converge/converger.js';
import { FakeConverger } from './fake-converger.test.support.js';
import { type AgentConfigSources, readAgentConfig } from './host/config.js';

/** Reports every offered service as healthy. */
class HealthyConverger extends FakeConverger {
  override offer(manifest: Manifest, hash: string, options: OfferOptions): void {
    const services = manifest.services.map(({ name }) => ({
      service: name,
      process: 'running',
      health: 'healthy',
    }));
    const before = this.inForce().manifest?.services ?? [];
    const evidence = manifest.services
      .filter((service) => !before.some((old) => isDeepStrictEqual(old, service)))
      .map(({ name }) => ({ service: name, verified: true, text: '...' }));
    this.current = { ...this.current, services, evidence, attempt: options.attempt ?? 0 };
    super.offer(manifest, hash, options);
  }

  override async check(): ReturnType<Converger['check']> {
    return [];
  }

  override report(): NodeReport {
    return { ...this.current, draining: [...this.drained] };
  }

  override inForce(): ReturnType<Converger['inForce']> {
    return { manifest: this.offers.at(-1)?.manifest ?? null, services: [] };
  }
}

/** Starts an agent that enrolls, gossips and holds a lease, but installs and runs no service. */
export async function startHostlessAgent(sources: AgentConfigSources): Promise<{ stop(): Promise<void> }> {
  return await Agent.start(await readAgentConfig(sources), {
    createConverger: ({ listener }) => new HealthyConverger(listener),
  });
}

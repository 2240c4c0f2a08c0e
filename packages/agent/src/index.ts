import { runUntilSignal } from '@shoal/common';
import { Agent } from './agent.js';
import { type AgentConfig, type AgentConfigSources, readAgentConfig } from './host/config.js';

export type { AgentConfig, AgentConfigSources } from './host/config.js';
export { type InspectedAgent, inspectAgent } from './inspect.js';
export type { AgentStatus } from './local-api/status.js';
export { resetAgent } from './reset-agent.js';
export { restoreHosts } from './restore-hosts.js';
export { stopServices } from './stop-services.js';
export { trimLogs } from './trim-logs.js';

/** An agent in this process. */
export interface RunningAgent {
  readonly config: AgentConfig;
  /** Logs a SIGHUP and changes nothing. */
  hangUp(): void;
  /** Leaves the gossip, stops child processes, releases the data directory. */
  stop(): Promise<void>;
}

/**
 * Reads the configuration and starts the agent. Resolves when all local parts are running; enrolling and
 * connecting continue in the background. Throws ShoalError.
 */
export async function startAgent(options: AgentConfigSources): Promise<RunningAgent> {
  return await Agent.start(await readAgentConfig(options));
}

/**
 * `shoal agent run`: runs the agent until SIGTERM or SIGINT, then stops it gracefully; a second signal exits
 * immediately. SIGHUP is logged. Throws ShoalError if it can't start.
 */
export async function runAgent(options: AgentConfigSources): Promise<void> {
  await runUntilSignal(
    () => startAgent(options),
    async (agent) => agent.hangUp(),
  );
}

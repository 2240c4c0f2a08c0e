import { ShoalError, upgradeNeeded } from '@shoal/common';
import type { AgentConfig } from './agent-config.js';
import { writeConfigScript } from './agent-scripts.js';
import type { HostJob } from './host-job.js';

const passwordFile = '/etc/shoal/agent-proxy-password';

/** Stores the password `$1`. Prints a word if it was another. */
const writePasswordScript = `
[ "$(cat ${passwordFile} 2> /dev/null)" != "$1" ] || exit 0
umask 077
printf %s "$1" > ${passwordFile}.new && sync ${passwordFile}.new && mv ${passwordFile}.new ${passwordFile} && echo changed`;

/**
 * Gives a host the addition's proxy, if it has one. Resolves with whether that changed anything.
 * @throws ShoalError `host-setup-failed` if the host is a node with an outdated agent
 */
export async function setProxy(
  job: HostJob,
  config: AgentConfig,
  agentVersion: string | undefined,
): Promise<boolean> {
  if (job.proxy === undefined) return false;
  // It wouldn't start with an unknown key.
  if (agentVersion && upgradeNeeded(agentVersion) === 'agent') {
    throw new ShoalError(
      'host-setup-failed',
      `The agent ${agentVersion} is outdated, so its proxy wasn't set`,
      {
        hint: 'Upgrade it first: shoal upgrade',
      },
    );
  }
  const { password, ...settings } = job.proxy;
  const written = password === undefined ? '' : await job.run(writePasswordScript, { args: [password] });
  const text = config.setProxy({ ...settings, ...(password !== undefined && { passwordFile }) });
  if (text !== undefined) await job.run(writeConfigScript, { args: [text] });
  job.output(`proxy ${settings.url}`);
  return text !== undefined || written !== '';
}

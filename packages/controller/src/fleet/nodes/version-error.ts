import { ShoalError, upgradeNeeded, version } from '@shoal/common';

/** The refusal of anything that an agent of another release could misread; undefined if it runs the controller's. */
export function versionError(node: string, agentVersion: string): ShoalError | undefined {
  const outdated = upgradeNeeded(agentVersion);
  if (outdated === undefined) return undefined;
  const text = `The agent on ${node} runs version ${agentVersion}, and the controller ${version}`;
  return new ShoalError('node-agent-outdated', text, {
    hint: `Upgrade the ${outdated} first: shoal upgrade`,
  });
}

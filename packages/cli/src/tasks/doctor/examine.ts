import { existsSync } from 'node:fs';
import { ShoalError } from '@shoal/common';
import { type CredentialFlags, findTarget, isChosen } from '../../client/find-target.js';
import { type Examination, failed } from './check.js';
import { examineAgent } from './examine-agent.js';
import { examineCluster } from './examine-cluster.js';
import { type ExaminedController, examineController } from './examine-controller.js';

/** The files of what should be checked. */
export interface Targets extends CredentialFlags {
  readonly agent?: string | undefined;
  readonly controller?: string | undefined;
}

/** The configuration files of the packages that are installed on this host. */
export function installedTargets(): Targets {
  const ifThere = (file: string) => (existsSync(file) ? file : undefined);
  return { agent: ifThere('/etc/shoal/agent.yaml'), controller: ifThere('/etc/shoal/controller.yaml') };
}

function unreadable(scope: Examination['scope'], thrown: unknown): Examination {
  return { scope, checks: [failed('configuration', thrown, 'Correct that, then check again')] };
}

/** Runs all checks that apply. Never rejects: what can't be read is a problem. */
export async function examine({ agent, controller, ...choice }: Targets): Promise<Examination[]> {
  const found: ExaminedController[] = [];
  // One after the other, because both may test the same port.
  if (controller !== undefined)
    found.push(await examineController(controller).catch((thrown) => unreadable('controller', thrown)));
  if (agent !== undefined)
    found.push(await examineAgent(agent).catch((thrown) => unreadable('agent', thrown)));
  try {
    const target = await findTarget(isChosen(choice) ? choice : { credentials: found[0]?.credentialsFile });
    found.push(await examineCluster(target));
  } catch (thrown) {
    // Nodes have no credentials, and neither has a controller that never ran.
    const isOptional = found.length > 0 && !isChosen(choice);
    if (!isOptional || ShoalError.from(thrown).reason !== 'credentials-not-found')
      found.push(unreadable('cluster', thrown));
  }
  return found;
}

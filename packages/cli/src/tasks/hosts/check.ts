import type { HostCheckTopic } from '@shoal/common';
import type { CheckCluster } from '@shoal/hosts/check';
import { type Command, InvalidArgumentError } from 'commander';
import type { ControllerClient } from '../../client/client.js';

/** The flags of `withCheckOptions`. */
export interface CheckFlags {
  readonly controllerAddress?: string;
  readonly ignore?: readonly HostCheckTopic[];
}

/** With a problem of another topic, a host can't join at all. */
const ignorable: readonly HostCheckTopic[] = ['disk', 'clock', 'ports', 'tcp', 'udp'];

function addTopics(text: string, earlier: readonly HostCheckTopic[] = []): HostCheckTopic[] {
  const topics = text.split(',').map((word) => {
    const topic = ignorable.find((known) => known === word.trim().toLowerCase());
    if (topic === undefined) throw new InvalidArgumentError(`Expected some of: ${ignorable.join(',')}`);
    return topic;
  });
  return [...earlier, ...topics];
}

/** Adds the options of commands that check hosts. */
export function withCheckOptions(command: Command): Command {
  return command
    .option(
      '--controller-address <address>',
      "The HOST[:PORT] at which the hosts reach the controller (default: try each of the controller's addresses)",
    )
    .option(
      '--ignore <checks>',
      `Treat problems of these checks as warnings: ${ignorable.join(',')}`,
      addTopics,
    );
}

/** The cluster's part in the check, through the API. */
export function checkCluster(client: Pick<ControllerClient, 'call'>): CheckCluster {
  return {
    requirements: (input) => client.call('host.requirements', input),
    probe: (input) => client.call('host.probe', input),
  };
}

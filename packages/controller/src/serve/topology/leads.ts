import { type NoticeAction, plainText } from '@shoal/common';
import { freshMs } from '../../observe/alerts/conditions/servers-down.js';
import { percent } from '../../observe/alerts/percent.js';
import { sampleFacts } from '../../observe/alerts/sample-facts.js';
import type { Instance } from './instances.js';
import type { Snapshot } from './snapshot.js';

/** Something on a host that can explain why a service fails there. */
export interface Lead {
  /** A sentence without a full stop; may be empty. */
  readonly text: string;
  readonly remedy: NoticeAction;
}

/** File systems keep the last few percent for root. */
const fullShare = 0.95;

function fullDisk(nodes: ReadonlySet<string>, { samples, now }: Snapshot): Lead | undefined {
  for (const { node, values } of samples.filter((one) => nodes.has(one.node) && now - one.at <= freshMs)) {
    const disk = sampleFacts(values).disks.find(({ used }) => used >= fullShare);
    if (disk === undefined) continue;
    const [command, link] = [`shoal node show ${node}`, `/nodes/${node}`];
    return {
      text: `The disk ${plainText(disk.mount, 100)} of ${node} is ${percent(disk.used)} full`,
      remedy: { code: 'free-space', text: `Free space on ${node}`, command, link },
    };
  }
  return undefined;
}

function refusal(service: string, nodes: ReadonlySet<string>, { refusals, now }: Snapshot): Lead | undefined {
  for (const [target, visitors] of refusals()) {
    const found = visitors.find(
      ({ caller, node, lastAt }) =>
        (caller === service || (caller === '' && nodes.has(node))) && now - lastAt <= freshMs,
    );
    if (found === undefined) continue;
    const [command, link] = [`shoal firewall show ${target}`, `/services/${target}`];
    return {
      text: `The firewall of ${target} refuses ${found.client} at ${found.port}`,
      remedy: { code: 'admit', text: 'See the line that admits it', command, link },
    };
  }
  return undefined;
}

/** A restart is unlikely to help if all instances fail alike. */
function restart(service: string, sick: readonly Instance[], all: readonly Instance[]): Lead | undefined {
  const [only] = sick;
  if (only === undefined || sick.length > 1 || all.length < 2) return undefined;
  const command = `shoal service restart ${service} ${only.node}`;
  const text = `Restart it on ${only.node}`;
  return { text: '', remedy: { code: 'service-restart', text, command, link: `/services/${service}` } };
}

/** The best lead for the `sick` ones among `all` instances of a service. */
export function leadFor(
  service: string,
  sick: readonly Instance[],
  all: readonly Instance[],
  snapshot: Snapshot,
): Lead | undefined {
  const nodes = new Set(sick.map(({ node }) => node));
  return fullDisk(nodes, snapshot) ?? refusal(service, nodes, snapshot) ?? restart(service, sick, all);
}

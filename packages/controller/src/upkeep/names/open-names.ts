import type { Parts } from '@shoal/common';
import type { NamesComponents } from './components.js';
import { HostNamesSender } from './host-names-sender.js';
import { NodeListSender } from './node-list-sender.js';
import { NodeNames } from './node-names.js';

/** Starts the parts for names and addresses of nodes. They end with `stops`. */
export function openNames(parts: NamesComponents, stops: Parts): NodeNames {
  const sender = new HostNamesSender(parts);
  stops.add('host names', () => sender.stop());
  const list = new NodeListSender(parts);
  stops.add('node list', () => list.stop());
  const names = new NodeNames(parts);
  stops.add('node names', () => names.stop());
  return names;
}

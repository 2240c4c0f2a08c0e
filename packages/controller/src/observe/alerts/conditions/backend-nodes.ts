import { plainText } from '@shoal/common';
import type { NodeAt } from '../../../fleet/nodes/nodes-by-address.js';
import type { MeasuredCondition } from '../alert-codes.js';
import type { Facts } from '../facts.js';

/** A server as people can find it: `10.0.0.2:80 (shop on web2)`. */
export function backendName(address: string, nodeAt: NodeAt, services: Facts['backendServices']): string {
  const node = nodeAt(address);
  const service = services?.get(address);
  const name = service === undefined ? node : `${service} on ${node}`;
  return node === undefined ? plainText(address, 100) : `${plainText(address, 100)} (${name})`;
}

/**
 * The nodes behind these addresses, if all of them are in the cluster: others have no alerts of their own.
 */
export function behind(
  addresses: readonly string[],
  nodeAt: NodeAt,
): Pick<MeasuredCondition, 'backendNodes'> {
  const backendNodes = addresses.flatMap((address) => nodeAt(address) ?? []);
  return backendNodes.length > 0 && backendNodes.length === addresses.length ? { backendNodes } : {};
}

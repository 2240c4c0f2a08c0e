import { drainCovers, listed, type NodeView, plainText, type ServiceStatusView } from '@shoal/common';
import { hasDeparted } from '../../../fleet/nodes/node-view.js';
import { nodesByAddress } from '../../../fleet/nodes/nodes-by-address.js';
import type { MeasuredCondition } from '../alert-codes.js';
import type { Facts } from '../facts.js';
import { sampleFacts } from '../sample-facts.js';
import { backendName, behind } from './backend-nodes.js';

/** Older samples don't show the present, ms. The clocks of nodes may differ by a minute. */
export const freshMs = 120_000;

function isDrained({ drainAsked, draining }: NodeView, service: string): boolean {
  return drainCovers([...drainAsked, ...draining], service);
}

function isUnhealthy({ health, process }: ServiceStatusView): boolean {
  return health === 'unhealthy' || process === 'failed';
}

/** Nodes that are down, or run unhealthy services. Drained nodes and services are expected to stop. */
export function nodesDown(nodes: readonly NodeView[]): readonly MeasuredCondition[] {
  return nodes.flatMap((node): MeasuredCondition[] => {
    const { name, status, services } = node;
    const about = { subject: { kind: 'node', name }, nodes: [name] } as const;
    if (status === 'down') {
      if (node.drainAsked.includes('*') || hasDeparted(node)) return [];
      return [{ ...about, code: 'node-down', text: `Node ${name} is down` }];
    }
    // A change in progress has its own gate.
    if (!node.connected || (status === 'converging' && node.retry === undefined)) return [];
    const unhealthy = services.filter((found) => isUnhealthy(found) && !isDrained(node, found.service));
    const [first] = unhealthy;
    if (first === undefined) return [];
    const failing = unhealthy.map(({ service }) => service);
    const detail = first.detail === '' ? '' : ` (${plainText(first.detail)})`;
    const text = `Node ${name}: ${listed(failing, 3)} is unhealthy${detail}`;
    return [{ ...about, code: 'node-unhealthy', text, services: failing }];
  });
}

/**
 * Servers that a load balancer reports as down. Nodes that are drained or being changed are expected to stop.
 */
export function backendsDown({
  samples,
  nodes,
  now,
  backendServices,
}: Pick<Facts, 'backendServices' | 'samples' | 'nodes' | 'now'>): readonly MeasuredCondition[] {
  const nodeAt = nodesByAddress(nodes);
  const stopping = new Set(
    nodes.filter((node) => isStopping(node) || hasDeparted(node)).map(({ name }) => name),
  );
  const down = new Map<string, { readonly addresses: Set<string>; readonly balancers: Set<string> }>();
  const statuses = new Map<string, number>();
  for (const { node, at, values } of samples) {
    if (now - at > freshMs) continue;
    for (const { service, address } of sampleFacts(values).down) {
      if (stopping.has(nodeAt(address) ?? '')) continue;
      const known = down.get(service) ?? { addresses: new Set(), balancers: new Set() };
      down.set(service, known);
      known.addresses.add(address);
      known.balancers.add(node);
      const status = values[`service.${service}.server.${address}.check_status`];
      if (status !== undefined) statuses.set(`${service} ${address}`, status);
    }
  }
  return [...down].map(([service, found]) => {
    const addresses = [...found.addresses].sort();
    const names = listed(
      addresses.map((address) => backendName(address, nodeAt, backendServices)),
      3,
    );
    const words = addresses.length === 1 ? `backend ${names} is` : `backends ${names} are`;
    const answers = new Set(addresses.flatMap((address) => statuses.get(`${service} ${address}`) ?? []));
    return {
      code: 'backend-down',
      subject: { kind: 'service', name: service },
      text: `Service ${service}: ${words} down${checkWords([...answers])}`,
      nodes: [...found.balancers].sort(),
      services: addresses.map((address) => backendServices?.get(address) ?? ''),
      ...behind(addresses, nodeAt),
    };
  });
}

/** What a load balancer's health checks got, to append to a sentence. */
export function checkWords(statuses: readonly number[]): string {
  if (statuses.length === 0) return '';
  const hint = statuses.includes(400) ? '. If the application refuses its Host header, set checkHost' : '';
  return `: the health check gets status ${statuses.join(' or ')}${hint}`;
}

function isStopping({ status, drainAsked, draining }: NodeView): boolean {
  return status === 'converging' || drainAsked.length + draining.length > 0;
}

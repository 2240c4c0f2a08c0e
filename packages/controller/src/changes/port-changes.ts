import { isDeepStrictEqual } from 'node:util';
import { type NodeWithAddress, type PortChange, runsOn, SpecPorts } from '@shoal/common';
import type { RevisionContent } from '../records/manifests/manifests.js';

type Content = Pick<RevisionContent, 'spec' | 'blueprints'>;

/** The ports that changed services begin or cease to use. Those that depend on facts of a host are left out. */
export async function portChanges(
  before: Content | undefined,
  after: Content,
  nodes: readonly NodeWithAddress[],
): Promise<PortChange[]> {
  const [old, wanted] = [before?.spec.services ?? {}, after.spec.services];
  const changes: PortChange[] = [];
  for (const service of Object.keys({ ...old, ...wanted })) {
    if (isDeepStrictEqual(old[service], wanted[service])) continue;
    const [from, to] = [await usedPorts(before, service, nodes), await usedPorts(after, service, nodes)];
    for (const [key, port] of to) if (!from.has(key)) changes.push({ service, action: 'open', ...port });
    for (const [key, port] of from) if (!to.has(key)) changes.push({ service, action: 'close', ...port });
  }
  return changes;
}

async function usedPorts(
  content: Content | undefined,
  name: string,
  nodes: readonly NodeWithAddress[],
): Promise<Map<string, Omit<PortChange, 'service' | 'action'>>> {
  const used = new Map<string, Omit<PortChange, 'service' | 'action'>>();
  const service = content?.spec.services[name];
  const blueprint = service && content?.blueprints.get(service.blueprint);
  if (service === undefined || blueprint === undefined) return used;
  const ports = new SpecPorts(name, service, blueprint);
  for (const node of nodes.filter((one) => runsOn(service, one))) {
    for (const { name, port, protocol, address } of await ports.on(node, 'systemd')) {
      const isLocal = address !== node.address && ['127.0.0.1', '::1'].includes(address);
      used.set(`${protocol} ${port} ${isLocal}`, { name, port, protocol, isLocal });
    }
  }
  return used;
}

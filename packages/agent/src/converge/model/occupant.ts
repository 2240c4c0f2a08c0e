import { kindOfService, type ManifestService, sha256, withImpliedPorts } from '@shoal/common';
import type { Occupant, RenderedService, RenderedStep } from './rendered.js';

/**
 * The start of the MAC addresses of a service's containers on podman's bridge. Their IP addresses change with each start,
 * and their sockets can't be seen from the host.
 */
export function macPrefix(service: string): string {
  return ['02', ...(sha256(service).slice(0, 6).match(/../g) ?? [])].join(':');
}

/** The MAC address of one of them. `role`: the name of a task, or empty for the service itself. */
export function macAddress(service: string, role: string): string {
  return [macPrefix(service), ...(sha256(role).slice(0, 4).match(/../g) ?? [])].join(':');
}

/** nginx and HAProxy start as root, and their configuration names the user of their workers. */
function usersIn(step: RenderedStep, isProxy: boolean): string[] {
  if (step.type === 'user') return [step.name];
  if (step.type !== 'file') return [];
  const isUnit = step.path.startsWith('/etc/systemd/');
  if (!isUnit && !(isProxy && /\.(cfg|conf)$/.test(step.path))) return [];
  const line = isUnit ? /^User=(\S+)$/gm : /^\s*user ([\w-]+);?$/gm;
  return [...step.content.matchAll(line)].map(([, name = '']) => name);
}

/** `proxies`: the addresses of its local proxies. `network`: of its container. */
export function occupantOf(
  service: ManifestService,
  { steps, process, ports = [] }: Pick<RenderedService, 'steps' | 'process' | 'ports'>,
  rest: Pick<Occupant, 'proxies' | 'network'>,
): Occupant {
  const kind = kindOfService(service);
  const isProxy = kind === 'load-balancer' || kind === 'gateway';
  const units = steps.flatMap((step) =>
    step.type === 'unit' && !/^(proxy|calls)\./.test(step.id) ? step.unit : [],
  );
  return {
    name: service.name,
    ...(process.service !== service.name && { originalName: process.service }),
    ports: withImpliedPorts(kind, ports),
    users: [...new Set(steps.flatMap((step) => usersIn(step, isProxy)))],
    units: [...new Set([process.unit ?? [], units].flat())],
    ...rest,
  };
}

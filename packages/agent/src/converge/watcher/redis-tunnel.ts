import { connect } from 'node:net';
import { kindOfService, type ManifestService } from '@shoal/common';

/** A local port that leads to the primary of a Redis service. */
export interface RedisTunnel {
  readonly service: string;
  readonly port: number;
}

/** The tunnels that a service needs, among the services of its node. */
export function redisTunnels(name: string, services: readonly ManifestService[]): RedisTunnel[] {
  const { tunnels = [] } = services.find((one) => one.name === name) ?? {};
  return services.flatMap((one) => {
    const { service, tunnelPort: port } = one.params;
    if (!tunnels.includes(one.name) || typeof port !== 'number') return [];
    return { service: kindOfService(one) === 'key-value-client' ? String(service) : one.name, port };
  });
}

/** Whether a server answers through the tunnel. QUIT needs no password. */
export function answersThrough({ port }: RedisTunnel, timeoutMs: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host: '127.0.0.1', port, timeout: timeoutMs }, () => socket.write('QUIT\r\n'));
    socket.on('data', () => resolve(true));
    socket.on('timeout', () => socket.destroy());
    socket.on('error', () => undefined);
    socket.on('close', () => resolve(false));
  });
}

import { once } from 'node:events';
import { createServer } from 'node:net';
import type { ControllerClient } from '../../client/client.js';
import { balancerBlueprint, balancerPort, type DemoLayout } from './configuration.js';

/** The demo's load balancer, as the controller reports it. */
export interface DemoBalancer {
  readonly service: string;
  readonly url: string;
  readonly isServing: boolean;
}

/** Undefined if the spec has none. */
export async function findBalancer(client: ControllerClient): Promise<DemoBalancer | undefined> {
  const { services } = await client.call('service.list', {});
  const name = services.find(({ blueprint }) => blueprint.startsWith(`${balancerBlueprint}@`))?.name;
  if (name === undefined) return undefined;
  const { addresses: [address] = [], nodes } = await client.call('service.get', { name });
  if (address === undefined) return undefined;
  return {
    service: name,
    url: new URL(address).href,
    isServing: nodes.every(({ state }) => state === 'serving'),
  };
}

/** The nodes in the load balancer's pool, according to itself: `node-1`, or `node-1 (down)` if it fails the checks. */
export async function poolOf({ url }: DemoBalancer, { nodes }: DemoLayout): Promise<string[]> {
  const response = await fetch(`${url}.shoal/backends`, { signal: AbortSignal.timeout(5000) });
  const rows = [...(await response.text()).matchAll(/,([^,]+):\d+,(UP|DOWN),/g)];
  return rows.map(([, host = '', status]) => {
    const name = nodes.find(({ address }) => address === host)?.name ?? host;
    return status === 'UP' ? name : `${name} (down)`;
  });
}

/** The first free port at this address, from the load balancer's usual one. */
export async function freeBalancerPort(host: string): Promise<number> {
  for (let port = balancerPort; ; port += 1) {
    const server = createServer().listen(port, host);
    try {
      await once(server, 'listening');
      await once(server.close(), 'close');
      return port;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw error;
    }
  }
}

import { join } from 'node:path';
import { type Load, startLoadProgram } from '../../load/start-load.js';
import type { Host, Lab } from '../machine/lab.js';

export interface FloodOptions {
  /** The addresses that send, from `clientAddresses`. Each uses all balancers in turn. */
  readonly clients: readonly string[];
  /** Addresses that serve HTTP on port 80. */
  readonly balancers: readonly string[];
  readonly host: string;
  /** Of all clients together. */
  readonly requestsPerSecond: number;
  /** The most connections of one client to one balancer. While all are busy, its requests are skipped. */
  readonly connections: number;
}

/** Times in milliseconds since 1970; missing if it never happened. */
export interface BalancerFigures {
  /** When every client had got a 429. */
  refusedAllAt?: number;
  lastAnsweredAt?: number;
  /** The last 2xx. */
  lastServedAt?: number;
}

export interface FloodReport {
  /** In milliseconds since 1970. */
  readonly startedAt: number;
  readonly sent: number;
  readonly sentPerSecond: number;
  /** Requests without a 200. */
  readonly failed: number;
  /** Requests by status; `none`: the connection ended, or was silent for five seconds. */
  readonly outcomes: Readonly<Record<string, number>>;
  /** By address. A balancer that never answered is missing. */
  readonly balancers: Readonly<Record<string, BalancerFigures>>;
}

/** Gives the lab's own namespace a /24 such as `203.0.113`, and these hosts a route to it. Returns `count` addresses. */
export async function clientAddresses(
  lab: Lab,
  hosts: readonly Host[],
  network: string,
  count: number,
): Promise<string[]> {
  await lab.fabric.exec(['ip', 'route', 'add', 'local', `${network}.0/24`, 'dev', 'lo']);
  for (const host of hosts)
    await host.exec(['ip', 'route', 'add', `${network}.0/24`, 'via', lab.fabric.address]);
  return Array.from({ length: count }, (_, index) => `${network}.${index + 1}`);
}

/** Sends requests at a steady rate from the lab's own namespace, until it is stopped. */
export function startFlood(lab: Lab, options: FloodOptions): Load<FloodReport> {
  return startLoadProgram(join(import.meta.dirname, 'flood-program.js'), options, lab.fabric.enter());
}

import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { demoTrafficMarker } from '@shoal/common';
import { findBalancer } from './balancer.js';
import type { DemoCluster } from './cluster.js';

/** Enough for the traffic gate, which needs 20 requests from one of three nodes in 10 s. */
export const requestsPerSecond = 10;
const lookupMs = 2000;

/** The demo's own requests. They only go to its load balancer, wherever the spec puts that. */
export class DemoTraffic {
  /** Requests that have ended, and those of them that got an error or no answer. */
  readonly counts: { requests: number; failed: number } = { requests: 0, failed: 0 };
  readonly #cluster: DemoCluster;
  readonly #marker: string;
  #timers: NodeJS.Timeout[] = [];
  #url: string | undefined;

  constructor(cluster: DemoCluster) {
    this.#cluster = cluster;
    this.#marker = join(cluster.layout.directory, 'controller', demoTrafficMarker);
    // A killed demo leaves its marker behind.
    this.stop();
  }

  /** Where the requests go; undefined if none are sent. */
  get url(): string | undefined {
    return this.#url;
  }

  /** Without a load balancer, the requests begin once there is one. */
  async start(): Promise<void> {
    if (this.#timers.length > 0) return;
    this.#timers = [
      setInterval(() => void this.#send(), 1000 / requestsPerSecond).unref(),
      setInterval(() => void this.#lookUp(), lookupMs).unref(),
    ];
    await this.#lookUp();
  }

  stop(): void {
    for (const timer of this.#timers.splice(0)) clearInterval(timer);
    this.#sendTo(undefined);
  }

  async #lookUp(): Promise<void> {
    try {
      const balancer = await findBalancer(this.#cluster.client);
      if (this.#timers.length === 0 || balancer?.url === this.#url) return;
      // Until it has served there, another program may have its port.
      this.#sendTo(balancer?.isServing ? balancer.url : undefined);
    } catch {
      // The requests continue while the controller is away.
    }
  }

  #sendTo(url: string | undefined): void {
    if (url === undefined) rmSync(this.#marker, { force: true });
    else writeFileSync(this.#marker, '');
    this.#url = url;
  }

  async #send(): Promise<void> {
    if (this.#url === undefined) return;
    try {
      const response = await fetch(`${this.#url}?demo-traffic`, {
        headers: { 'user-agent': 'shoal-demo-traffic' },
        redirect: 'manual',
        signal: AbortSignal.timeout(10_000),
      });
      await response.arrayBuffer();
      if (response.status >= 400) this.counts.failed += 1;
    } catch {
      this.counts.failed += 1;
    }
    this.counts.requests += 1;
  }
}

import { EventEmitter } from 'node:events';
import type { MeasuredState } from './report.js';

/** The node that last reported to be a service's primary. */
export interface Primary {
  readonly node: string;
  /** How it became that; absent: this controller didn't see it. `at`: ms since the epoch. */
  readonly switchover?: { readonly text: string; readonly at: number };
}

type Services = Pick<MeasuredState, 'services'> | null;

/** Notices switchovers and failovers. An agent that restarts claims its role again, which is neither. */
export class Primaries extends EventEmitter<{ switchover: [service: string, node: string, text: string] }> {
  readonly #known = new Map<string, Primary>();

  /** Undefined: the service never had one. */
  of(service: string): Primary | undefined {
    return this.#known.get(service);
  }

  reported(node: string, before: Services, after: Services, at: number): void {
    for (const { service, primary } of after?.services ?? []) {
      const known = primary ? this.of(service) : undefined;
      if (!primary || known?.node === node) continue;
      const isNew = !before?.services.some((one) => one.service === service && one.primary);
      if (known !== undefined && isNew) {
        const text = `${service} switched over from ${known.node} to ${node}`;
        this.#known.set(service, { node, switchover: { text, at } });
        this.emit('switchover', service, node, text);
      } else if (known?.switchover === undefined) this.#known.set(service, { node });
    }
  }
}

import { Gauge, type Registry } from 'prom-client';
import type { UnderAttack } from '../../edge/under-attack/under-attack.js';

/** Adds the state of under-attack mode and of its providers. */
export function addUnderAttackMetrics(registry: Registry, underAttack: Pick<UnderAttack, 'view'>): void {
  new Gauge({
    name: 'shoal_under_attack',
    help: '1 while under-attack mode is on, else 0.',
    registers: [registry],
    collect() {
      this.set(Number(underAttack.view().attack !== null));
    },
  });
  new Gauge({
    name: 'shoal_under_attack_provider_failing',
    help: '1 while requests to a protection provider fail, else 0.',
    labelNames: ['provider'],
    registers: [registry],
    collect() {
      this.reset();
      for (const { name, problem } of underAttack.view().providers)
        this.set({ provider: name }, Number(problem !== null));
    },
  });
}

import type { UnderAttackView } from '@shoal/common';
import type { AllOperationDeps } from '../../features.js';

const view: UnderAttackView = {
  attack: { since: 1000, by: 'ann', until: 2000 },
  threshold: { services: ['lb'], requestsPerSecond: 5000, measured: 12.5, pausedUntil: null },
  providers: [
    { name: 'shop', kind: 'cloudflare', state: 'on', previousLevel: 'low', answeredAt: 1000, problem: null },
  ],
};

/** A part that always answers with the same state. */
export const fakeUnderAttack: Pick<AllOperationDeps, 'underAttack'> = {
  underAttack: { view: () => view, switchOn: async () => view, switchOff: async () => view },
};

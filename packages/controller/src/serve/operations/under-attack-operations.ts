import type { UnderAttackOperations } from '@shoal/common';
import type { Rows } from './definition.js';

/** Help from protection services in a flood. */
export const underAttackOperations: Rows<UnderAttackOperations> = {
  'under-attack.get': {
    name: 'under-attack.get',
    summary: 'Show under-attack mode, its threshold and its providers',
    role: 'viewer',
    stream: false,
    http: { method: 'GET', path: '/under-attack' },
    run: async (_input, { parts }) => parts.underAttack.view(),
  },
  'under-attack.start': {
    name: 'under-attack.start',
    summary: 'Switch on the protection of all providers for a limited time',
    role: 'operator',
    stream: false,
    http: { method: 'POST', path: '/under-attack/start' },
    audit: { input: (input) => input },
    run: ({ forMs = 3_600_000 }, { parts, actor }) => parts.underAttack.switchOn(actor.name, forMs),
  },
  'under-attack.stop': {
    name: 'under-attack.stop',
    summary: 'Switch off the protection of all providers, and pause the threshold',
    role: 'operator',
    stream: false,
    http: { method: 'POST', path: '/under-attack/stop' },
    audit: { input: (input) => input },
    run: ({ pauseMs = 900_000 }, { parts, actor }) => parts.underAttack.switchOff(actor.name, pauseMs),
  },
};

import type { UnderAttackOperations } from '@shoal/common';
import type { Registry } from 'prom-client';
import { addGauge, addSeries } from '../../base/metrics/metric-kinds.js';
import { feature } from '../../records/feature/feature.js';
import type { Rows } from '../../records/feature/rows.js';
import { alertCodes } from './conditions.js';
import { type UnderAttackSettings, underAttackSection } from './settings.js';
import { underAttackKey } from './state.js';
import { UnderAttack, type UnderAttackDeps } from './under-attack.js';

export interface OperationDeps {
  readonly underAttack: Pick<UnderAttack, 'view' | 'switchOn' | 'switchOff'>;
}

/** Help from protection services in a flood. */
const operations: Rows<UnderAttackOperations, OperationDeps> = {
  'under-attack.get': {
    summary: 'Show under-attack mode, its threshold and its providers',
    role: 'viewer',
    http: { method: 'GET', path: '/under-attack' },
    run: async (_input, { parts }) => parts.underAttack.view(),
  },
  'under-attack.start': {
    summary: 'Switch on DDoS protection at all providers for a limited time',
    role: 'operator',
    http: { method: 'POST', path: '/under-attack/start' },
    audit: { input: (input) => input },
    run: ({ forMs = 3_600_000 }, { parts, actor }) => parts.underAttack.switchOn(actor.name, forMs),
  },
  'under-attack.stop': {
    summary: 'Switch off DDoS protection at all providers, and pause its automatic start',
    role: 'operator',
    http: { method: 'POST', path: '/under-attack/stop' },
    audit: { input: (input) => input },
    run: ({ pauseMs = 900_000 }, { parts, actor }) => parts.underAttack.switchOff(actor.name, pauseMs),
  },
};

function addMetrics(registry: Registry, mode: UnderAttack): void {
  addGauge(registry, 'shoal_under_attack', '1 while under-attack mode is on, else 0.', () =>
    Number(mode.view().attack !== null),
  );
  const help = '1 while requests to a protection provider fail, else 0.';
  addSeries(registry, 'shoal_under_attack_provider_failing', help, ['provider'], () =>
    mode.view().providers.map(({ name, problem }) => [{ provider: name }, problem !== null]),
  );
}

export interface FeatureDeps extends Omit<UnderAttackDeps, 'settings'> {
  readonly config: { readonly underAttack?: UnderAttackSettings };
}

export const underAttack = feature({
  name: 'under-attack mode',
  alertCodes,
  storeKeys: [underAttackKey],
  settings: underAttackSection,
  operations,
  async open(deps: FeatureDeps) {
    const logger = deps.logger.child({ part: 'under-attack' });
    const underAttack = await UnderAttack.open({ ...deps, settings: deps.config.underAttack, logger });
    return {
      parts: { underAttack },
      running: underAttack,
      conditions: () => underAttack.conditions(),
      metrics: (registry) => addMetrics(registry, underAttack),
    };
  },
});

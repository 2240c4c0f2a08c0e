const second = 1_000;
const minute = 60 * second;
const hour = 60 * minute;
const day = 24 * hour;

/** How far back charts go. */
export interface Period {
  readonly name: string;
  readonly ms: number;
  /** How often the charts are updated, ms. */
  readonly everyMs: number;
}

/** The periods to choose from, by their names in the address. */
export const periods = {
  '15m': { name: '15 min', ms: 15 * minute, everyMs: second },
  '1h': { name: '1 h', ms: hour, everyMs: second },
  '6h': { name: '6 h', ms: 6 * hour, everyMs: 5 * second },
  '24h': { name: '24 h', ms: day, everyMs: 10 * second },
  '7d': { name: '7 d', ms: 7 * day, everyMs: minute },
  '30d': { name: '30 d', ms: 30 * day, everyMs: minute },
  '90d': { name: '90 d', ms: 90 * day, everyMs: minute },
} as const satisfies Readonly<Record<string, Period>>;

export type PeriodKey = keyof typeof periods;

export const periodKeys = Object.keys(periods) as [PeriodKey, ...PeriodKey[]];

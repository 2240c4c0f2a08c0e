import type { Condition } from '../../records/feature/condition.js';

/** The severities of the alerts that are found in traffic, stats and nodes' reports. Other features declare their own. */
export const alertCodes = {
  'access-log-silent': 'warning',
  'backend-down': 'critical',
  'change-bad': 'critical',
  'client-errors-high': 'critical',
  'disk-nearly-full': 'warning',
  'errors-high': 'critical',
  'latency-high': 'warning',
  'memory-nearly-full': 'warning',
  'node-down': 'critical',
  'node-unhealthy': 'critical',
  'service-warning': 'warning',
} as const;
export type AlertCode = keyof typeof alertCodes;
export type MeasuredCondition = Condition<AlertCode>;

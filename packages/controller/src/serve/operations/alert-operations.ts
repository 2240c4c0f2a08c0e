import type { AlertOperations } from '@shoal/common';
import type { Rows } from './definition.js';

/** Alerts and their receivers. */
export const alertOperations: Rows<AlertOperations> = {
  'alert.test': {
    name: 'alert.test',
    summary: 'Send a test message to all receivers of alerts',
    role: 'admin',
    stream: false,
    http: { method: 'POST', path: '/alerts/test' },
    audit: { input: () => ({}) },
    run: async (_input, { parts }) => ({ receivers: await parts.alerts.test() }),
  },
};

import type { AllOperationDeps } from '../../features.js';

const check = { at: 1, entries: 1, imported: 0, head: `1:${'a'.repeat(32)}`, problems: [], accepted: 0 };

/** An intact audit log with one entry. */
export const fakeAuditKeeper: AllOperationDeps['auditKeeper'] = {
  status: async () => ({ sequence: 1, check, syslog: null }),
  verify: async () => check,
  accept: async () => check,
  async *follow() {
    yield {
      id: '1',
      at: 1,
      actor: 'ann',
      door: 'http',
      operation: 'alert.test',
      input: {},
      outcome: 'ok',
      result: 'ok',
    };
  },
};

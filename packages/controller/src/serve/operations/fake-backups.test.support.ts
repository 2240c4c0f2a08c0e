import type { AllOperationDeps } from '../../features.js';

const file = { name: 'shoal-c1-19700101T000000.001Z.age', clusterId: 'c1', createdAt: 1, bytes: 3 };
const counts = { revision: 2, nodes: 1, secrets: 0, records: 9 };
const backup = { ...file, ...counts, clusterName: 'shoal', version: '0.1.0', sha256: '0'.repeat(64) };

/** Backups with fixed answers. */
export const fakeBackups: AllOperationDeps['backups'] = {
  create: async () => backup,
  confirm: async () => backup,
  list: async () => ({ destination: '/var/backups/shoal', backups: [file] }),
  exportKey: async () => 'AGE-SECRET-KEY-1',
  async *download() {
    yield { data: 'YWdl', backup };
  },
};

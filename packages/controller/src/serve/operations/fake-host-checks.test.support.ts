import type { AllOperationDeps } from '../../features.js';

/** An empty cluster that probes nothing. */
export const fakeHostChecks: AllOperationDeps['hostChecks'] = {
  requirements: async () => ({
    clusterId: 'c1',
    now: 1,
    controllers: [],
    partners: [],
    packages: [],
    license: { name: 'the free tier', nodes: 10, sites: 1 },
    hosts: [],
  }),
  probe: async () => ({ results: [] }),
};

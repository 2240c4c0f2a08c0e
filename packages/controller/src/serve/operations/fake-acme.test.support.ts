import type { AllOperationDeps } from '../../features.js';

/** Orders that contact no CA. */
export const fakeAcme: AllOperationDeps['acme'] = {
  order: async () => undefined,
  async *follow() {
    yield { text: 'Contacting the CA at ca.example' };
  },
};

import type { OperationParts } from './parts.js';

/** Orders that contact no CA. */
export const fakeAcme: OperationParts['acme'] = {
  order: async () => undefined,
  async *follow() {
    yield { text: 'Contacting the CA at ca.example' };
  },
};

import type { AdditionView } from '@shoal/common';
import type { AllOperationDeps } from '../../features.js';

const summary = {
  id: 1,
  state: 'canceled',
  createdAt: 1,
  createdBy: 'ann',
  expiresAt: 2,
  names: [],
  added: 0,
} as const;
const view: AdditionView = { ...summary, hosts: [], allowCommand: null, denyCommand: 'sed', keyExpiresAt: 3 };

/** Additions with fixed answers. */
export const fakeAdditions: AllOperationDeps['additions'] = {
  list: () => [summary],
  get: () => view,
  output: async () => [{ at: 1, step: 'copy', kind: 'done', text: '' }],
  create: async () => view,
  check: async () => view,
  install: async () => view,
  cancel: async () => view,
};

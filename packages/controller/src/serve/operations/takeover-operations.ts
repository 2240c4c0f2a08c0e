import { ShoalError, type TakeoverOperations } from '@shoal/common';
import type { Rows } from '../../records/feature/rows.js';
import type { CoreOperationDeps } from './deps.js';

/** Which controller manages the cluster. */
export const takeoverOperations: Rows<TakeoverOperations, CoreOperationDeps> = {
  'controller.get': {
    summary: 'Show which controller manages the cluster, and the addresses that nodes receive',
    role: 'viewer',
    scope: 'open',
    http: { method: 'GET', path: '/controller' },
    run: async (_input, { parts }) => ({
      ...parts.takeover.view(),
      ...(parts.roster && { leader: parts.roster.self.name }),
    }),
  },
  'controller.step-down': {
    summary: 'Let another controller lead',
    role: 'admin',
    http: { method: 'POST', path: '/controller/step-down' },
    audit: { input: (input) => input },
    run: async ({ to }, { parts: { roster } }) => {
      if (roster !== undefined) return { from: roster.self.name, to: roster.stepDown(to) };
      throw new ShoalError('controller-no-successor', 'This is the only controller', {
        hint: 'Several controllers need etcd: shoal controller migrate --help',
      });
    },
  },
  'controller.list': {
    summary: "List the controllers with their roles and versions, and etcd's members",
    role: 'viewer',
    scope: 'open',
    http: { method: 'GET', path: '/controllers' },
    run: async (_input, { parts }) => parts.listControllers(),
  },
  'controller.take-over': {
    summary: 'Make this controller the active one, and send its addresses to all nodes',
    role: 'admin',
    http: { method: 'POST', path: '/controller/take-over' },
    audit: { input: () => ({}) },
    run: (_input, { parts, actor }) => parts.takeover.takeOver(actor.name),
  },
};

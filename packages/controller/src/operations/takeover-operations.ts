import type { TakeoverOperations } from '@shoal/common';
import type { Rows } from './definition.js';

/** Which controller manages the cluster. */
export const takeoverOperations: Rows<TakeoverOperations> = {
  'controller.get': {
    name: 'controller.get',
    summary: 'Show which controller manages the cluster, and the addresses that nodes receive',
    role: 'viewer',
    scope: 'open',
    stream: false,
    http: { method: 'GET', path: '/controller' },
    run: async (_input, { parts }) => parts.takeover.view(),
  },
  'controller.list': {
    name: 'controller.list',
    summary: "List the controllers with their roles and versions, and etcd's members",
    role: 'viewer',
    scope: 'open',
    stream: false,
    http: { method: 'GET', path: '/controllers' },
    run: async (_input, { parts }) => parts.listControllers(),
  },
  'controller.take-over': {
    name: 'controller.take-over',
    summary: 'Make this controller the active one, and send its addresses to all nodes',
    role: 'admin',
    stream: false,
    http: { method: 'POST', path: '/controller/take-over' },
    audit: { input: () => ({}) },
    run: (_input, { parts, actor }) => parts.takeover.takeOver(actor.name),
  },
};

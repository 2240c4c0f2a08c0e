import type { ControllerChangeOperations } from '@shoal/common';
import type { Rows } from './definition.js';

/** Adding and removing controllers. */
export const controllerChangeOperations: Rows<ControllerChangeOperations> = {
  'controller.token': {
    name: 'controller.token',
    summary: 'Create a token that lets one host become a controller',
    role: 'admin',
    stream: false,
    http: { method: 'POST', path: '/controller/token' },
    audit: { input: () => ({}) },
    run: (_input, { parts, actor }) => parts.controllerChanges.createToken(actor),
  },
  'controller.remove': {
    name: 'controller.remove',
    summary: "Copy a controller's logs and metrics to the leader, and remove it",
    role: 'admin',
    stream: false,
    http: { method: 'POST', path: '/controllers/:name/remove' },
    audit: { input: ({ name, force = false }) => ({ name, force }) },
    run: (input, { parts, actor, signal }) => parts.controllerChanges.remove(input, actor.name, signal),
  },
};

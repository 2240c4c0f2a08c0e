import type { ControllerChangeOperations } from '@shoal/common';
import { feature } from '../../records/feature/feature.js';
import type { Rows } from '../../records/feature/rows.js';
import { ControllerChanges, type ControllerChangesDeps } from './controller-changes.js';

export interface OperationDeps {
  readonly controllerChanges: Pick<ControllerChanges, 'createToken' | 'remove'>;
}

/** Adding and removing controllers. */
const operations: Rows<ControllerChangeOperations, OperationDeps> = {
  'controller.token': {
    summary: 'Create a token that lets one host become a controller',
    role: 'admin',
    http: { method: 'POST', path: '/controller/token' },
    audit: { input: () => ({}) },
    run: (_input, { parts, actor }) => parts.controllerChanges.createToken(actor),
  },
  'controller.remove': {
    summary: 'Remove a controller, after copying its logs and metrics to the leader',
    role: 'admin',
    http: { method: 'POST', path: '/controllers/:name/remove' },
    audit: { input: ({ name, force = false }) => ({ name, force }) },
    run: (input, { parts, actor, signal }) => parts.controllerChanges.remove(input, actor.name, signal),
  },
};

export const controllerChanges = feature({
  name: 'changes of controllers',
  operations,
  open: (deps: ControllerChangesDeps) => ({
    parts: { controllerChanges: new ControllerChanges(deps) },
  }),
});

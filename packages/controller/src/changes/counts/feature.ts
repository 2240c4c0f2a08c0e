import { feature } from '../../records/feature/feature.js';
import { alertCodes, InstanceMover, type InstanceMoverDeps } from './instance-mover.js';

/** Keeps the counts of services when nodes are lost. */
export const counts = feature({
  name: 'moves of instances',
  alertCodes,
  open(deps: Omit<InstanceMoverDeps, 'monotonic'>) {
    const mover = new InstanceMover({ ...deps, monotonic: () => performance.now() });
    return { parts: {}, running: mover, conditions: () => mover.conditions() };
  },
});

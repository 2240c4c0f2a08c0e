import { feature } from '../../records/feature/feature.js';
import { InstanceMover, type InstanceMoverComponents } from './instance-mover.js';

/** Keeps the counts of services when nodes are lost. */
export const counts = feature({
  name: 'moves of instances',
  open(needs: Omit<InstanceMoverComponents, 'monotonic'>) {
    const mover = new InstanceMover({ ...needs, monotonic: () => performance.now() });
    return { parts: {}, running: mover, conditions: () => mover.conditions() };
  },
});

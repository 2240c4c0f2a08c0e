import type { Nodes } from '../../fleet/nodes/nodes.js';
import { feature } from '../../records/feature/feature.js';
import type { Timeline } from '../timeline/timeline.js';
import type { Watcher } from './watcher.js';

export interface WatchDeps {
  readonly watcher: Watcher;
  readonly nodes: Pick<Nodes, 'primaries'>;
  readonly timeline: Pick<Timeline, 'add'>;
  readonly isPaused: () => boolean;
}

/** Judges changes by what clients get. */
export const watch = feature({
  name: 'watch of changes',
  open({ watcher, nodes, timeline, isPaused }: WatchDeps) {
    nodes.primaries.on('switchover', (service, node, text) =>
      timeline.add({ kind: 'service-switchover', service, node, text, link: `/services/${service}` }),
    );
    return { parts: {}, running: { start: () => watcher.start(isPaused), stop: () => watcher.stop() } };
  },
});

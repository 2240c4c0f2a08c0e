import { feature } from '../../records/feature/feature.js';
import type { Watcher } from './watcher.js';

/** Judges changes by what clients get. */
export const watch = feature({
  name: 'watch of changes',
  open: ({ watcher, isPaused }: { readonly watcher: Watcher; readonly isPaused: () => boolean }) => ({
    parts: {},
    running: { start: () => watcher.start(isPaused), stop: () => watcher.stop() },
  }),
});

import type { JSX } from 'preact';
import { cluster } from '../data/state/cluster.js';
import { useStore } from '../data/state/store.js';
import { Icon } from '../ui/icon.js';

/** Shown while `shoal demo` sends requests, so that nobody takes them for real clients'. */
export function DemoBanner(): JSX.Element | null {
  if (!useStore(cluster, (state) => state.status?.demoTraffic)) return null;
  return (
    <section class="banner tone-quiet" aria-label="Demo traffic">
      <Icon name="play" />
      <span class="banner-text">
        <strong>Demo traffic is on.</strong> To stop it: <code>shoal demo traffic off</code>
      </span>
    </section>
  );
}

import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { cluster } from '../data/state/cluster.js';
import { useStore } from '../data/state/store.js';
import { Icon } from './icon.js';
import { Time } from './text.js';

/** Shorter interruptions don't need a banner. */
const delayMs = 1_500;

/** True once the live connection has been lost for a moment. */
export function useDisconnected(): boolean {
  const lost = useStore(cluster, (state) => state.connection.kind === 'lost');
  const [shown, setShown] = useState(false);
  useEffect(() => {
    if (!lost) return setShown(false);
    const timer = setTimeout(() => setShown(true), delayMs);
    return () => clearTimeout(timer);
  }, [lost]);
  return shown && lost;
}

/** Warns that the page has no live connection, and says how old its data is. */
export function ConnectionBanner(): JSX.Element {
  const connection = useStore(cluster, (state) => state.connection);
  const disconnected = useDisconnected();
  return (
    <div role="status">
      {disconnected && connection.kind === 'lost' && (
        <div class="banner tone-bad">
          <Icon name="unlink" />
          <span>
            <strong>Disconnected from the controller.</strong> Last update: <Time at={connection.since} />.
            Services on the nodes keep running. Reconnecting…
          </span>
        </div>
      )}
    </div>
  );
}

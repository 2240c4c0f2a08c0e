import { listed } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { leaseProblems } from '../data/lib/license-words.js';
import { cluster } from '../data/state/cluster.js';
import { useStore } from '../data/state/store.js';
import { Icon } from '../ui/icon.js';
import { Link } from '../ui/link.js';
import { NoticeText } from '../ui/notice-text.js';

/** A dismissed warning stays hidden in this tab, until there is a different one. */
const storageKey = 'shoal.license-warning';

/**
 * Problems with the license or leases, on every page except the license page. Only warnings can be dismissed.
 */
export function LicenseBanner({ path }: { path: string }): JSX.Element | null {
  const license = useStore(cluster, (state) => state.status?.license);
  const nodes = useStore(cluster, (state) => state.nodes);
  const [dismissed, setDismissed] = useState(() => sessionStorage.getItem(storageKey));
  if (license === undefined || path === '/license') return null;
  const problems = leaseProblems(nodes.values());
  // The activity page begins with everything critical.
  const first = license.warnings.find(({ severity }) => path !== '/' || severity !== 'critical');
  if (problems.length === 0 && first === undefined) return null;
  const isBad = problems.length > 0 || first?.severity === 'critical';
  // Compare codes, not texts: the number of days left changes daily.
  const codes = license.warnings.map(({ code, subject }) => `${code} ${subject.name}`);
  const key = [license.licenseId, license.status, ...codes].join('\n');
  if (!isBad && dismissed === key) return null;
  const dismiss = () => {
    sessionStorage.setItem(storageKey, key);
    setDismissed(key);
  };
  return (
    <section class={`banner tone-${isBad ? 'bad' : 'warn'}`} aria-label="License">
      <Icon name="alert" />
      <span class="banner-text">
        {problems.map(({ state, nodes: named }) => (
          <span key={state}>
            <strong>
              {named.length === 1 ? 'The lease of ' : 'The leases of '}
              {listed(named, 3)} {named.length === 1 ? 'has' : 'have'} expired.
            </strong>{' '}
            {state === 'degraded'
              ? 'Services keep running with the free tier’s limits, but the nodes get no new configuration. '
              : 'The limits of the license still apply during the grace period. '}
          </span>
        ))}
        {first !== undefined && <NoticeText notice={first} />} <Link to="/license">License</Link>
      </span>
      {!isBad && (
        <button type="button" class="button small quiet square" onClick={dismiss} aria-label="Dismiss">
          <Icon name="cross" />
        </button>
      )}
    </section>
  );
}

import type { JSX } from 'preact';
import { useRights } from '../../data/state/session.js';
import { Link } from '../../ui/link.js';

/** Leads admins to the form. */
export function AddHostsLink(): JSX.Element | null {
  if (useRights().role !== 'admin') return null;
  return (
    <Link to="/additions" class="button primary">
      Add hosts
    </Link>
  );
}

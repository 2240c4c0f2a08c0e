import { scopeText } from '@shoal/common/scope';
import type { ComponentChildren, JSX } from 'preact';
import { useRights } from '../data/state/session.js';

/** Shows that the cluster has no such things. For users with a scope, they may exist outside of it. */
export function UnlessScoped({ what, children }: { what: string; children: ComponentChildren }): JSX.Element {
  const { scope } = useRights();
  if (scope === undefined) return <>{children}</>;
  return (
    <p class="empty">
      No {what} in your scope ({scopeText(scope)}).
    </p>
  );
}

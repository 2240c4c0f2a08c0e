import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../data/api/operations.js';
import { usePoll } from '../data/lib/use-poll.js';
import { may } from '../data/state/roles.js';
import type { PageProps } from '../data/state/session.js';
import { KeySetPanel } from '../edge/signing-keys/key-set-panel.js';
import { ErrorNotice } from '../ui/notice.js';
import { Page } from '../ui/page.js';
import { UnlessScoped } from '../ui/unless-scoped.js';

const pollMs = 3000;

/** The keys that sign tokens, and their rotation. */
export function SigningKeysPage({ user }: PageProps): JSX.Element {
  const [changes, setChanges] = useState(0);
  const { data, error } = usePoll((signal) => call('key.list', {}, signal), pollMs, [changes]);
  return (
    <Page title="Signing keys">
      <p class="lead muted">
        Services sign tokens with these keys. Private keys can’t be displayed or exported.
      </p>
      {error !== undefined && <ErrorNotice error={error} />}
      {data?.sets.length === 0 && (
        <UnlessScoped what="signing keys">
          <p class="empty">
            No signing keys yet. Declare them under <code>signingKeys</code> in the spec.
          </p>
        </UnlessScoped>
      )}
      {data?.sets.map((set) => (
        <KeySetPanel
          key={set.name}
          set={set}
          mayChange={may(user.role, 'operator') && user.scope === undefined}
          onChange={() => setChanges((count) => count + 1)}
        />
      ))}
    </Page>
  );
}

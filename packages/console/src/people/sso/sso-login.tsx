import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { requestJson } from '../../data/api/http.js';
import { hasUnstoredInput } from '../../data/drafts/drafts.js';
import { location, setParameter } from '../../data/state/router.js';
import { Notice } from '../../ui/notice.js';

interface Provider {
  readonly name: string;
  readonly loginUrl: string;
}

type Explanation = readonly [title: string, remedy: string];

/** By the reason in the address. No text is taken from there, because anyone can write a link. */
const explanations: ReadonlyMap<string, Explanation> = new Map([
  [
    'sso-unavailable',
    ['The identity provider can’t be reached', 'Try again later, or log in as a local user.'],
  ],
  [
    'sso-no-role',
    ['Your account has no role in Shoal', 'Ask an administrator to give you one at the identity provider.'],
  ],
  ['sso-user-disabled', ['Your account is disabled in Shoal', 'Ask an administrator to enable it.']],
  ['sso-denied', ['The login was canceled or refused', 'Try again, or ask an administrator for access.']],
  [
    'sso-login-expired',
    ['This login has expired', 'Log in again, and finish within 10 minutes in the same browser.'],
  ],
  ['sso-rate-limited', ['Too many attempts', 'Try again in a minute.']],
  ['controller-disk-full', ['The controller’s disk is full', 'Free some space on its host, then try again.']],
]);
const otherwise: Explanation = ['Single sign-on failed', 'An administrator can see why in the audit log.'];

/** The single sign-on button, if there is a provider, and why the last attempt failed. */
export function SsoLogin(): JSX.Element | null {
  const [provider, setProvider] = useState<Provider | null>(null);
  const [reason] = useState(location.get().query.get('sso-error'));
  useEffect(() => {
    if (reason !== null) setParameter('sso-error', '');
    requestJson<{ provider: Provider | null }>('GET', '/api/v1/sso').then(
      (answer) => setProvider(answer.provider),
      // The password form works without it.
      () => undefined,
    );
  }, [reason]);
  if (provider === null) return null;
  const [title, remedy] = explanations.get(reason ?? '') ?? otherwise;
  const { pathname, search, hash } = window.location;
  const query = new URLSearchParams({ next: `${pathname}${search}${hash}` });
  const mustStay = hasUnstoredInput();
  return (
    <>
      {reason !== null && (
        <Notice tone="bad" urgent title={title}>
          <p>{remedy}</p>
        </Notice>
      )}
      {/* A link, because the content security policy lets no form lead to another site. */}
      <a
        class="button primary wide"
        href={`${provider.loginUrl}?${query}`}
        target={mustStay ? '_blank' : undefined}
        rel="noopener"
      >
        Log in with {provider.name}
      </a>
      {mustStay && <p>This opens a new tab. Come back to this one afterwards: it has your draft.</p>}
      <p class="muted">Or log in as a local user:</p>
    </>
  );
}

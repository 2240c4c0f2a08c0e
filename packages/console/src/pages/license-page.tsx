import type { LicenseProblemView, LicenseView } from '@shoal/common';
import type { JSX } from 'preact';
import { cluster, updateLicense } from '../data/state/cluster.js';
import { may } from '../data/state/roles.js';
import { location, navigate } from '../data/state/router.js';
import type { PageProps } from '../data/state/session.js';
import { useStore } from '../data/state/store.js';
import { AboutLicense } from '../license/about-license.js';
import { InstallLicense } from '../license/install-license.js';
import { LeaseCounts, LicenseBadge } from '../license/license-badge.js';
import { LicenseProblems } from '../license/license-problems.js';
import { LicenseWarnings } from '../license/license-warnings.js';
import { Limits } from '../license/limits.js';
import { NextLicenses } from '../license/next-licenses.js';
import { RemoveLicense } from '../license/remove-license.js';
import { Link } from '../ui/link.js';
import { Loading, Page, Section } from '../ui/page.js';

/** The address opens these dialogs, so that messages from the controller can link to them. */
const openInstall = () => navigate('/license?install');
const openRemove = (id: string) => navigate(`/license?remove=${encodeURIComponent(id)}`);

/** The cluster's license, live: its limits and usage, expiry, and problems. */
export function LicensePage({ user }: PageProps): JSX.Element {
  const license = useStore(cluster, (state) => state.status?.license);
  const { query } = useStore(location);
  const mayChange = may(user.role, 'admin');
  if (license === undefined) {
    return (
      <Page title="License">
        <Loading what="the license" />
      </Page>
    );
  }
  const close = (after?: LicenseView) => {
    navigate('/license', { replace: true });
    if (after !== undefined) updateLicense(after);
  };
  const { licenseId } = license;
  const removed = query.get('remove');
  const removing = mayChange ? { onRemove: openRemove } : {};
  const problems = (
    <LicenseProblems
      problems={license.problems.filter((problem) => !isShownAbove(problem, license))}
      {...removing}
    />
  );
  const actions = (
    <>
      <button type="button" class="button primary" onClick={openInstall}>
        Install license…
      </button>
      {licenseId !== null && (
        <button type="button" class="button" onClick={() => openRemove(licenseId)}>
          Remove…
        </button>
      )}
    </>
  );
  return (
    <Page
      title="License"
      heading={
        <>
          License <LicenseBadge status={license.status} />
        </>
      }
      {...(mayChange ? { actions } : {})}
    >
      <LicenseWarnings license={license} />
      {license.status === 'refused' && problems}
      <div class="columns">
        <Section title="Current tier">
          <AboutLicense license={license} />
        </Section>
        <Section title="Usage">
          <Limits limits={license.limits} />
        </Section>
      </div>
      <NextLicenses next={license.next} {...removing} />
      <Leases />
      {license.status !== 'refused' && problems}
      {mayChange && query.has('install') && <InstallLicense license={license} onClose={close} />}
      {mayChange && removed !== null && (
        <RemoveLicense key={removed} license={license} id={removed} onClose={close} />
      )}
    </Page>
  );
}

/** True for the last license in force: the top of the page already says that it has expired. */
function isShownAbove({ reason, licenseId }: LicenseProblemView, license: LicenseView): boolean {
  return reason === 'expired' && licenseId === license.licenseId;
}

/** The leases of all nodes, by state. */
function Leases(): JSX.Element | null {
  const nodes = useStore(cluster, (state) => state.nodes);
  if (nodes.size === 0) return null;
  return (
    <Section title="Node leases" aside={<Link to="/nodes">Show nodes</Link>}>
      <LeaseCounts nodes={[...nodes.values()]} />
    </Section>
  );
}

import { type CertificateView, lengthOfTime, listed, plainText } from '@shoal/common';
import { renewsInTime } from '@shoal/common/renews-in-time';
import type { Condition } from '../../records/feature/condition.js';

export const alertCodes = {
  'certificate-expiring': 'warning',
  'certificate-refused': 'warning',
  'certificate-renewal-failing': 'warning',
} as const;
type CertificateCondition = Condition<keyof typeof alertCodes>;

const dayMs = 86_400_000;
/** Days before the expiry at which receivers get a new message. */
const thresholds = [0, 1, 7, 21];

/** Certificates that expire soon, that nodes have refused, or whose renewal fails. */
export function certificateProblems(
  certificates: readonly CertificateView[],
  now: number,
): CertificateCondition[] {
  return certificates.flatMap((certificate) => {
    const { name, usedBy } = certificate;
    const about = { subject: { kind: 'certificate', name }, nodes: [], usedBy } as const;
    return [expiry(certificate, now), refusal(certificate), failingOrder(certificate)].flatMap((found) =>
      found === undefined ? [] : [{ ...about, ...found }],
    );
  });
}

type Found = Pick<CertificateCondition, 'code' | 'text' | 'expiry'> | undefined;

function expiry(certificate: CertificateView, now: number): Found {
  const { name, source, notAfter, nodes, usedBy } = certificate;
  // These nodes still serve an older version.
  const older = nodes.flatMap((node) => (node.state === 'failed' ? (node.notAfter ?? []) : []));
  const at = Math.min(notAfter ?? Infinity, ...older);
  const days = thresholds.find((threshold) => at - now <= threshold * dayMs);
  const isNewest = at === notAfter;
  if (days === undefined || (isNewest && renewsInTime(certificate, now))) return undefined;
  const which = isNewest ? `Certificate ${name}` : `The older version of certificate ${name} on some nodes`;
  const when = days === 0 ? 'has expired' : `expires in ${lengthOfTime(at - now)}`;
  const unused = usedBy.length === 0 ? ', but no service uses it' : '';
  const isImported = isNewest && source === 'imported';
  return {
    code: 'certificate-expiring',
    text: `${which} ${when}${unused}`,
    expiry: { at, days, isImported },
  };
}

function refusal({ name, nodes }: CertificateView): Found {
  const failed = nodes.filter(({ state }) => state === 'failed');
  if (failed[0] === undefined) return undefined;
  const where = listed(
    failed.map(({ node }) => node),
    3,
  );
  const text = `The newest version of certificate ${name} isn't in force on ${where}: ${plainText(failed[0].problem)}`;
  return { code: 'certificate-refused', text };
}

function failingOrder({ name, acme }: CertificateView): Found {
  if (!acme?.lastFailure || acme.failures === 0) return undefined;
  const text = `The renewal of certificate ${name} fails: ${plainText(acme.lastFailure.message)}`;
  return { code: 'certificate-renewal-failing', text };
}

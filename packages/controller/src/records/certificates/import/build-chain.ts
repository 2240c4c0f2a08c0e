import type { X509Certificate } from 'node:crypto';
import { plainText, ShoalError } from '@shoal/common';
import { nameOnOneLine } from '../certificate-details.js';

/** Where the issuers of a certificate come from. */
export interface Issuers {
  /** From the files. Those that are self-signed count as roots. */
  readonly supplied: readonly X509Certificate[];
  /** The roots that the controller's host trusts. */
  readonly trusted: readonly X509Certificate[];
}

/** A complete chain. */
export interface Chain {
  /** The certificate, then its intermediates. */
  readonly served: readonly X509Certificate[];
  /** For a self-signed certificate, that one. */
  readonly root: X509Certificate;
}

/** A subject or issuer for messages. */
export function quotedName(name: string | undefined): string {
  return `"${plainText(nameOnOneLine(name))}"`;
}

export function isSelfSigned(certificate: X509Certificate): boolean {
  return certificate.subject === certificate.issuer && certificate.verify(certificate.publicKey);
}

/**
 * Puts the issuers in order and checks their signatures. If there are several chains, it prefers one that is
 * valid at `now`, and keeps cross-signed roots, which older clients need.
 * @throws ShoalError `invalid_input` if no chain ends at a root
 */
export function buildChain(leaf: X509Certificate, { supplied, trusted }: Issuers, now: number): Chain {
  if (isSelfSigned(leaf)) return { served: [leaf], root: leaf };
  const roots = [...supplied.filter(isSelfSigned), ...trusted];
  const intermediates = supplied.filter((one) => one.ca && !roots.includes(one));
  const isValid = ({ validFrom, validTo }: X509Certificate): boolean =>
    Date.parse(validFrom) <= now && now < Date.parse(validTo);
  const reached = new Set<X509Certificate>();
  const chain =
    follow(leaf, intermediates.filter(isValid), roots.filter(isValid), new Set()) ??
    follow(leaf, intermediates, roots, reached);
  if (chain !== undefined) return chain;
  throw incomplete([...reached].at(-1) ?? leaf, supplied);
}

function follow(
  certificate: X509Certificate,
  intermediates: readonly X509Certificate[],
  roots: readonly X509Certificate[],
  reached: Set<X509Certificate>,
): Chain | undefined {
  reached.add(certificate);
  const hasSigned = (issuer: X509Certificate): boolean =>
    certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey);
  for (const issuer of intermediates) {
    if (reached.has(issuer) || !hasSigned(issuer)) continue;
    const rest = follow(issuer, intermediates, roots, reached);
    if (rest !== undefined) return { ...rest, served: [certificate, ...rest.served] };
  }
  const root = roots.find(hasSigned);
  return root && { served: [certificate], root };
}

function incomplete(last: X509Certificate, supplied: readonly X509Certificate[]): ShoalError {
  const [subject, issuer] = [quotedName(last.subject), quotedName(last.issuer)];
  const url = /^CA Issuers - URI:(https?:\S+)$/m.exec(last.infoAccess ?? '')?.[1];
  const where = url === undefined ? 'Get it from your CA' : `Download it from ${plainText(url)}`;
  const hint = `${where}, and add that file too. For a private CA, also add its root certificate, which is only used for this check.`;
  const message = supplied.some((one) => one !== last && one.subject === last.issuer)
    ? `The certificate ${issuer} in the files has the name of the issuer of ${subject}, but isn't the CA that signed it`
    : `The chain is incomplete: the certificate of ${issuer}, which issued ${subject}, is missing`;
  return new ShoalError('certificate-chain-incomplete', message, { hint });
}

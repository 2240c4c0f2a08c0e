import { type NamedNode, ShoalError } from '@shoal/common';

/** The controller's member name in the gossip, which nodes can't use. */
export const controllerName = 'controller';

/** A node's certificate. */
export interface NodeCertificate {
  /** Hex. */
  readonly serial: string;
  /** ms since the epoch. */
  readonly notAfter: number;
  /** The serial of the certificate that it replaces, and when it was issued. Absent: it is the first, or that is unknown. */
  readonly renewal?: { readonly replaces: string; readonly at: number };
}

/** A node as stored, key `nodes/<name>`. */
export interface NodeRecord extends NamedNode {
  readonly site: string;
  /** From its join token, sorted. Absent: none. */
  readonly labels?: readonly string[];
  /** It belongs to an autoscaling group, which joins with the token of this ID. Absent: it stays until it is removed. */
  readonly ephemeral?: { readonly token: string; readonly forgetAfterMs: number };
  /** The site that its agent reports, if moving there needs approval. */
  readonly pendingSite?: string;
  readonly enrolledAt: number;
  /** The services that had their data on another host when it enrolled. Absent: none. */
  readonly inherits?: readonly string[];
  readonly agentVersion: string;
  /**
   * SHA-256 (hex) of the token's secret and the signing request used to enroll. A host that repeats both
   * didn't receive the answer.
   */
  readonly enrolledBy?: { readonly secret: string; readonly csr: string };
  /** Certificates that hadn't expired at the last renewal, oldest first. */
  readonly certificates: readonly NodeCertificate[];
  /** Its newest certificate can still be renewed if it has expired before this time, ms since the epoch. */
  readonly readmittedUntil?: number;
}

/** Stays the same when the node is renamed, and differs for a later node with its name. */
export function nodeId({ name, formerNames, enrolledAt }: NodeRecord): string {
  return `${formerNames?.[0]?.name ?? name}@${enrolledAt}`;
}

/** Adds a certificate to the record and drops expired ones. */
export function withCertificate(record: NodeRecord, certificate: NodeCertificate, now: number): NodeRecord {
  const valid = record.certificates.filter(({ notAfter }) => notAfter > now);
  return { ...record, certificates: [...valid, certificate] };
}

/** The certificates of both lists, each one once. */
export function mergeCertificates(
  a: readonly NodeCertificate[],
  b: readonly NodeCertificate[],
): NodeCertificate[] {
  return [...new Map([...a, ...b].map((one) => [one.serial, one])).values()];
}

/** When the newest certificate expires, ms since the epoch. */
export function certificateExpiry(record: NodeRecord): number {
  return Math.max(0, ...record.certificates.map(({ notAfter }) => notAfter));
}

/** Whether the node can renew a certificate that has expired at this time, ms since the epoch. */
export function isReadmitted({ readmittedUntil }: NodeRecord, expiry: number): boolean {
  return readmittedUntil !== undefined && expiry <= readmittedUntil;
}

/** Whether the node can't renew its certificate without `node.readmit`. */
export function isLockedOut(record: NodeRecord, now: number): boolean {
  const expiry = certificateExpiry(record);
  return expiry < now && !isReadmitted(record, expiry);
}

/** The error for a name that can't be used. */
export function nameTaken(name: string): ShoalError {
  if (name === controllerName) {
    return new ShoalError(
      'node-name-reserved',
      `The name "${controllerName}" is reserved for the controller`,
      {
        hint: 'Give the node another name: node.name in agent.yaml.',
      },
    );
  }
  return new ShoalError('node-name-taken', `A node named "${name}" is already enrolled`, {
    hint: `Give this node another name (node.name in agent.yaml). If the old node is gone for good, remove it: shoal node rm ${name}`,
  });
}

/** Whether a text is a valid site name: 1 to 63 of a-z, 0-9, '-' and '.'. */
export function isSiteName(site: string): boolean {
  return /^[a-z0-9][a-z0-9.-]{0,62}$/.test(site);
}

/** @throws ShoalError `site-name-invalid` */
export function checkSiteName(site: string): void {
  if (!isSiteName(site)) {
    throw new ShoalError(
      'site-name-invalid',
      `site: expected 1 to 63 of a-z, 0-9, '-' and '.', found ${JSON.stringify(site.slice(0, 80))}`,
    );
  }
}

/** Makes an agent renew its certificate, which gives it the new name. */
export function renamedError(from: string, to: string): ShoalError {
  return new ShoalError('node-renamed', `Node "${from}" was renamed to "${to}"`);
}

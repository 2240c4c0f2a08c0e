import { mostServicesOnNode, type NodeReport__Output } from '@shoal/common';
import { maxCertificates } from '../../records/certificates/certificate-store.js';

/** A certificate that a node's services use. See `CertificateInUse` in proto/shoal/v1/link.proto. */
export interface CertificateInUse {
  readonly name: string;
  readonly version: string;
  readonly notAfter: number;
  readonly pending: boolean;
  readonly problem: string;
  readonly problemVersion: string;
}

/** What a service has of a set of signing keys. See `KeySetInUse` in proto/shoal/v1/link.proto. */
export type KeySetInUse = Readonly<NonNullable<NodeReport__Output['supply']>['keySets'][number]>;

/** What a node's services use of the certificates, signing keys and challenges that it was sent. */
export interface SupplyInUse {
  readonly certificates: readonly CertificateInUse[];
  /** See `challengesDigest`. */
  readonly challenges: string;
  /** Absent: none. */
  readonly keySets?: readonly KeySetInUse[];
  /** Replicated services that run without their peer name. Absent: none. */
  readonly withoutIdentity?: readonly string[];
}

/** Longest problem that is stored, in characters. */
const longestProblem = 2000;
const mostKeySets = 1000;
const mostKids = 200;

/** The `supply` part of the state; empty if the report has none. */
export function supplyOf({ supply }: NodeReport__Output): { readonly supply?: SupplyInUse } {
  if (supply == null) return {};
  const certificates = supply.certificates
    .slice(0, maxCertificates)
    .map(({ name, version, notAfterMs, pending, problem, problemVersion }) => ({
      name,
      version,
      notAfter: notAfterMs,
      pending,
      problem: problem.slice(0, longestProblem),
      problemVersion,
    }));
  const keySets = supply.keySets.slice(0, mostKeySets).map((used) => ({
    ...used,
    kids: used.kids.slice(0, mostKids),
    unknown: used.unknown.slice(0, longestProblem),
    problem: used.problem.slice(0, longestProblem),
  }));
  const withoutIdentity = supply.withoutIdentity.slice(0, mostServicesOnNode);
  return {
    supply: {
      certificates,
      challenges: supply.challenges,
      ...(keySets.length > 0 && { keySets }),
      ...(withoutIdentity.length > 0 && { withoutIdentity }),
    },
  };
}

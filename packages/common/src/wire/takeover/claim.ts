import { signDocument, verifyDocument } from '../identity/signing.js';

/** Which controller manages a cluster, and where it is. Signed with the cluster's key, which no node has. */
export interface ControllerClaim {
  readonly kind: 'controller-claim';
  /** Starts at 1 and rises with each takeover and each election. */
  readonly term: number;
  /** Orders the claims of one term, ms since the epoch. Rises with each claim, whatever the clock says. */
  readonly issuedAt: number;
  /** Identifies the controller by its machine and data directory. */
  readonly holder: string;
  /** Host name, for people. */
  readonly host: string;
  /** Where agents connect, host:port, the preferred one first. */
  readonly addresses: readonly string[];
  /** Where other controllers exchange claims with the holder, host:port. */
  readonly gossipAddresses: readonly string[];
  /** Identifies the store that the holder shares with other controllers. Absent with the embedded store. */
  readonly storeId?: string;
  /** Where those other controllers listen, host:port. They direct agents to the leader. */
  readonly followers?: readonly string[];
}

/** A verified claim, with the text in which it is stored and passed on. */
export interface SignedClaim extends ControllerClaim {
  readonly text: string;
}

/** Signs a statement. Returns payload and signature in base64url, joined by a dot. */
export function signStatement<T extends { readonly kind: string }>(value: T, privateKeyPem: string): string {
  const { payload, signature } = signDocument(value, privateKeyPem);
  return `${payload.toString('base64url')}.${signature.toString('base64url')}`;
}

/**
 * Reads what `signStatement` returned; undefined if it is damaged, or signed by another key. The kind is
 * checked because the same key signs manifests and leases.
 */
export function readStatement<T extends { readonly kind: string }>(
  kind: T['kind'],
  text: string | undefined,
  publicKeyPem: string,
): T | undefined {
  const [payload, signature] = (text ?? '').split('.').map((part) => Buffer.from(part, 'base64url'));
  if (payload === undefined || signature === undefined) return undefined;
  const exact = `${payload.toString('base64url')}.${signature.toString('base64url')}`;
  // Decoding skips padding that somebody added, but the text is passed on as it is.
  if (text !== exact) return undefined;
  try {
    const value = verifyDocument<T>({ payload, signature }, publicKeyPem, kind);
    return value.kind === kind ? value : undefined;
  } catch {
    return undefined;
  }
}

/** Verifies a claim; undefined unless this cluster's key signed it. */
export function readClaim(text: string | undefined, publicKeyPem: string): SignedClaim | undefined {
  const claim = readStatement<ControllerClaim>('controller-claim', text, publicKeyPem);
  return claim === undefined || text === undefined ? undefined : { ...claim, text };
}

/** Whether a claim replaces another. Of two different claims, exactly one does. */
export function supersedes(claim: SignedClaim, other: SignedClaim | undefined): boolean {
  if (other === undefined) return true;
  if (claim.term !== other.term) return claim.term > other.term;
  if (claim.issuedAt !== other.issuedAt) return claim.issuedAt > other.issuedAt;
  return claim.text > other.text;
}

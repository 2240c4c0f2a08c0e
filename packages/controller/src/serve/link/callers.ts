import { createHash } from 'node:crypto';
import { identify, type Principal, ShoalError } from '@shoal/common';
import { renamedError } from '../../records/cluster/node-record.js';

/** The part of a grpc-js server call that identifies the caller. */
export interface AuthenticatedCall {
  getAuthContext(): { sslPeerCertificate?: { raw: Buffer } } | null;
}

export interface CallersOptions {
  readonly clusterId: string;
  readonly caPem: string;
  /** Whether the certificate with this serial was revoked. */
  readonly isRevoked: (serial: string) => boolean;
  /** Whether a revoked one belongs to an ephemeral node that was forgotten. Default: none does. */
  readonly mayReturn?: (serial: string) => boolean;
  /** The present name of the certificate's node, if that was renamed. Default: none was. */
  readonly presentName?: (serial: string) => string | undefined;
  /** Whether a node with this name is enrolled. */
  readonly isNode: (name: string) => boolean;
  readonly now: () => number;
}

/** How many verified certificates are cached: more than a cluster has nodes. Beyond that, all are verified again. */
const keptCertificates = 25_000;

/** A verified certificate. */
interface Identified {
  readonly principal: Principal;
  /** When it was verified, ms since the epoch. If the clock is set back before this, it is verified again. */
  readonly at: number;
}

const presented = new WeakMap<AuthenticatedCall, Buffer | undefined>();

/** The caller's certificate, DER. It is read once for each call, because Node.js converts all its details each time. */
export function certificateOf(call: AuthenticatedCall): Buffer | undefined {
  if (!presented.has(call)) presented.set(call, call.getAuthContext()?.sslPeerCertificate?.raw);
  return presented.get(call);
}

/** Identifies gRPC callers by their client certificates. */
export class Callers {
  readonly #options: CallersOptions;
  /**
   * Cached by the certificate's SHA-256, because verifying signatures is expensive and commands make several
   * calls.
   */
  readonly #identified = new Map<string, Identified>();

  constructor(options: CallersOptions) {
    this.#options = options;
  }

  /** The owner of the presented certificate, even if it was revoked. */
  #holder(call: AuthenticatedCall, mayBeExpired = false): Principal {
    const { clusterId, caPem, now } = this.#options;
    const certificate = certificateOf(call);
    if (certificate === undefined) {
      throw new ShoalError(
        'client-certificate-missing',
        'The client presented no certificate from this cluster',
        {
          hint: 'Nodes get one when they enroll with a join token. People run `shoal login`, and programs send an API token.',
        },
      );
    }
    const principal = mayBeExpired
      ? identify(certificate, caPem, now(), { mayBeExpired })
      : this.#identify(certificate, caPem, now());
    if (principal.clusterId !== clusterId) {
      throw new ShoalError(
        'client-certificate-other-cluster',
        `The certificate belongs to another cluster (${principal.clusterId})`,
      );
    }
    return principal;
  }

  #identify(certificate: Buffer, caPem: string, now: number): Principal {
    const digest = createHash('sha256').update(certificate).digest('base64');
    const known = this.#identified.get(digest);
    if (known !== undefined && now >= known.at && now <= known.principal.notAfter) return known.principal;
    const principal = identify(certificate, caPem, now);
    if (this.#identified.size >= keptCertificates) this.#identified.clear();
    this.#identified.set(digest, { principal, at: now });
    return principal;
  }

  /**
   * Whether the caller is a node that was removed from the cluster.
   * @throws ShoalError like `principal`, except for a revoked certificate
   */
  wasRemoved(call: AuthenticatedCall): boolean {
    const { kind, serial } = this.#holder(call);
    return kind === 'node' && this.#options.isRevoked(serial) && !this.#options.mayReturn?.(serial);
  }

  /**
   * The caller.
   * @throws ShoalError `unauthenticated` if the certificate is missing, expired, revoked, or from another CA
   * or cluster
   */
  principal(call: AuthenticatedCall): Principal {
    return this.#unlessRevoked(this.#holder(call));
  }

  #unlessRevoked(principal: Principal): Principal {
    // Its agent answers this by enrolling again.
    if (this.#options.mayReturn?.(principal.serial))
      throw new ShoalError('node-not-enrolled', `Node "${principal.name}" was forgotten`);
    if (this.#options.isRevoked(principal.serial)) {
      throw new ShoalError(
        'client-certificate-revoked',
        `The certificate of ${principal.kind} "${principal.name}" was revoked`,
        {
          hint: 'The node was removed from the cluster. To add it again, enroll it with a new join token.',
        },
      );
    }
    return principal;
  }

  /**
   * The calling node, with its present name. With `isRenewal`, its certificate may have a former name, or have expired.
   * @throws ShoalError like `principal`; `permission_denied` if it is an operator, `unauthenticated` if the
   * node isn't enrolled
   */
  node(call: AuthenticatedCall, { isRenewal = false }: { readonly isRenewal?: boolean } = {}): Principal {
    const principal = this.#unlessRevoked(this.#holder(call, isRenewal));
    if (principal.kind !== 'node') {
      throw new ShoalError(
        'nodes-only',
        'Only nodes can make this call, but the certificate belongs to an operator',
      );
    }
    const name = this.#options.presentName?.(principal.serial) ?? principal.name;
    if (name !== principal.name && !isRenewal) throw renamedError(principal.name, name);
    if (!this.#options.isNode(name)) {
      throw new ShoalError('node-not-enrolled', `Node "${principal.name}" is not enrolled`, {
        hint: 'Enroll it with a new join token.',
      });
    }
    return { ...principal, name };
  }

  /**
   * Checks the result of `node` again, for a stream that stays open. Another node may have the name by now.
   * @throws ShoalError if the node was removed or renamed since
   */
  confirmNode({ name, serial }: Principal): void {
    const { isNode, isRevoked, presentName } = this.#options;
    if (!isNode(name) || isRevoked(serial))
      throw new ShoalError('node-not-enrolled', `Node "${name}" is not enrolled`);
    const present = presentName?.(serial) ?? name;
    if (present !== name) throw renamedError(name, present);
  }
}

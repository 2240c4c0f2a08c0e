import type { CredentialKind, ProgramRights } from '@shoal/common';

/** Who makes a request, from where, and with which rights. */
export interface Actor extends ProgramRights {
  readonly name: string;
  /** `controller`: the Git source, which makes no requests. */
  readonly door: 'grpc' | 'http' | 'controller';
  /** The client's IP address. */
  readonly address?: string;
  /** Differs for a later user or token of the same name. Absent for callers that are neither. */
  readonly accountId?: string | undefined;
  /** What proved the identity. The id is no secret. */
  readonly credential?: { readonly kind: CredentialKind; readonly id: string };
}

/** The actor of what the controller does by itself. */
export const byController = { name: 'controller', door: 'controller' } as const;

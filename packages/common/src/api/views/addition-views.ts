import type { Integer, Timestamp } from '../../base/numbers.js';
import type { AddHostStep, AddHostStepState } from './add-host-views.js';
import type { HostCheckView } from './host-check-views.js';

/** A host to add, and how the controller reaches it over SSH. */
export type NewHost = {
  /** The node's name. Default: from the address. @maxLength 200 */
  readonly name?: string;
  /** A host name or an IP address. @minLength 1 @maxLength 255 */
  readonly host: string;
  /** Must be root, or be allowed to use sudo. Default: root. @maxLength 100 */
  readonly user?: string;
  /** Default: 22. @asType integer @minimum 1 @maximum 65535 */
  readonly port?: number;
  /** @maxLength 200 */
  readonly site?: string;
  /** `SHA256:...`: confirms the host key if it matches. @maxLength 100 */
  readonly fingerprint?: string;
};

/** `waiting`: for an admin; `closing`: the key is being deleted from the hosts. The last three are final. */
export type AdditionState =
  'checking' | 'waiting' | 'installing' | 'closing' | 'finished' | 'canceled' | 'expired';

/** A change of a step's state, or one line of its output. */
export interface AdditionLine {
  readonly at: Timestamp;
  readonly step: AddHostStep;
  readonly kind: AddHostStepState | 'output';
  readonly text: string;
}

/** One host of an addition. */
export interface AdditionHostView {
  readonly target: NewHost & { readonly name: string };
  /** `unconfirmed`: its host key; `blocked`: it failed the check; `failed`: its installation did. */
  readonly status: 'new' | 'unconfirmed' | 'blocked' | 'ready' | 'installing' | 'failed' | 'added';
  /** Null until the host has answered. */
  readonly hostKey: {
    readonly type: string;
    readonly fingerprint: string;
    readonly confirmed: boolean;
  } | null;
  /** The latest check, without the findings that are `ok`. */
  readonly check: HostCheckView | null;
  /** Why it can't be reached, wasn't installed, or doesn't serve. */
  readonly problem: { readonly text: string; readonly remedy: string | null } | null;
  /** The latest line of its installation. */
  readonly progress: AdditionLine | null;
  /** The addition's key on this host. `left`: it couldn't be deleted, and may still be there. */
  readonly access: 'needed' | 'deleted' | 'left';
  /** Why the key is `left`. */
  readonly accessProblem: string | null;
}

/** Hosts that the controller adds over SSH. */
export interface AdditionSummary {
  readonly id: Integer;
  readonly state: AdditionState;
  readonly createdAt: Timestamp;
  readonly createdBy: string;
  readonly expiresAt: Timestamp;
  /** The names of its hosts. */
  readonly names: readonly string[];
  /** How many of them have joined. */
  readonly added: Integer;
}

/** An addition with its hosts. No operation returns its private key. */
export interface AdditionView extends AdditionSummary {
  readonly hosts: readonly AdditionHostView[];
  /** Run on each host as the SSH user, it allows the addition's key to log in. Null once the addition has ended. */
  readonly allowCommand: string | null;
  /** Undoes `allowCommand`. */
  readonly denyCommand: string;
  /** When the hosts refuse the key, even where it is left. */
  readonly keyExpiresAt: Timestamp;
}

/** The HTTP proxy that new hosts use for packages and downloads. */
export type NewHostProxy = {
  /** Such as `http://proxy.example.com:3128`, without a login. */
  readonly url: string;
  /** @maxLength 1000 */
  readonly user?: string;
  /** It is stored encrypted until the addition ends. @maxLength 1000 @writeOnly */
  readonly password?: string;
  /** Domains, addresses and networks that are reached directly. @maxItems 1000 */
  readonly except?: readonly string[];
};

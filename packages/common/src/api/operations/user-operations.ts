import type { DurationText, Integer } from '../../base/numbers.js';
import type { Role, Scope } from '../views/operation-views.js';
import type { InvitationView, SessionView, UserView } from '../views/user-views.js';
import type { Name, NoInput } from './inputs.js';
import type { FactorProof } from './second-factor-operations.js';

/** @maxLength 1024 @writeOnly */
type TypedPassword = string;

type UserRights = {
  name: Name;
  role: Role;
  /** Default: the whole cluster. */
  scope?: Scope;
};

type LinkLifetime = {
  /** How long the link is valid: 1m to 7d. @maxLength 20 @default 24h */
  ttl?: DurationText;
};

/** Users and their sessions. The last admin with a password can't be demoted, disabled or removed. */
export interface UserOperations {
  'user.list': { input: NoInput; output: { users: readonly UserView[] } };
  'user.add': { input: UserRights & LinkLifetime; output: InvitationView };
  /** This also applies to open sessions. */
  'user.set-role': {
    input: {
      name: Name;
      role: Role;
      /** Absent: it stays, except for an admin, who has none. */
      scope?: Scope;
      /** Whether to drop the limits that `scope` doesn't name. Default: only if `scope` is given. */
      replaceScope?: boolean;
      /** The rights that the change is based on. If the user has others by now, the request is refused. */
      basedOn?: { role: Role; scope?: Scope };
    };
    output: UserView;
  };
  /**
   * Ends the user's sessions and earlier links. The old password stops working, except for the last admin, who
   * keeps it until the link is used. A second factor stays.
   */
  'user.reset-password': { input: { name: Name } & LinkLifetime; output: InvitationView };
  'user.disable': { input: { name: Name }; output: UserView };
  'user.enable': { input: { name: Name }; output: UserView };
  /** A user of single sign-on is added again at the next login. To prevent that, disable the user instead. */
  'user.remove': { input: { name: Name }; output: UserView };
  'user.sessions': {
    input: {
      /** Default: all users. */
      name?: Name;
    };
    output: { sessions: readonly SessionView[] };
  };
  /** Needs either `name` or `all`. The caller's own session continues. */
  'user.end-sessions': { input: { name?: Name; all?: boolean }; output: { ended: Integer } };

  'account.get': { input: NoInput; output: { user: UserView; sessions: readonly SessionView[] } };
  /** Ends the caller's other sessions. */
  'account.change-password': {
    input: FactorProof & { currentPassword: TypedPassword; newPassword: TypedPassword };
    output: { ended: Integer };
  };
  /** Needs either `id` or `others`. Users who have a password must send it. */
  'account.end-sessions': {
    input: { id?: Name; others?: boolean; password?: TypedPassword };
    output: { ended: Integer };
  };
}

import type { DurationText } from '../../base/numbers.js';
import type { ApiTokenView, NewApiTokenView } from '../views/api-token-views.js';
import type { Role, Scope } from '../views/operation-views.js';
import type { NoInput } from './inputs.js';

/**
 * @pattern ^[a-z0-9][a-z0-9._-]{0,49}$
 * @expected 1 to 50 of a-z, 0-9, '.', '_' and '-', beginning with a letter or digit
 */
type ApiTokenName = string;

/** API tokens: the identities of programs. */
export interface ApiTokenOperations {
  'api-token.create': {
    input: {
      name: ApiTokenName;
      role: Role;
      scope?: Scope;
      /** For an operator: the names of the blueprints that it may add. They run as root. @maxItems 100 */
      blueprints?: readonly string[];
      /** How long the token is valid: 1m to 730d. @maxLength 20 @default 90d */
      ttl?: DurationText;
    };
    output: NewApiTokenView;
  };
  'api-token.list': { input: NoInput; output: { tokens: readonly ApiTokenView[] } };
  /** Name and rights stay the same. This also renews an expired or suspended token. */
  'api-token.rotate': {
    input: {
      name: ApiTokenName;
      /** How long the new value is valid: 1m to 730d. Default: as long as the old one was. @maxLength 20 */
      ttl?: DurationText;
      /** How long the old value keeps working: 0s to 30d. @maxLength 20 @default 1h */
      grace?: DurationText;
    };
    output: NewApiTokenView;
  };
  /** If its admin has left, the caller takes their place. Nothing changes for a token that isn't suspended. */
  'api-token.resume': { input: { name: ApiTokenName }; output: ApiTokenView };
  'api-token.revoke': { input: { name: ApiTokenName }; output: { name: string } };
}

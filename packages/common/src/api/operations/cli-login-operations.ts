import type { CliLoginView } from '../views/cli-login-views.js';
import type { NoInput } from './inputs.js';

type CodeInput = {
  /**
   * The code that `shoal login` shows. Case, spaces and dashes are ignored.
   * @maxLength 40
   */
  code: string;
};

/** Credentials of the `shoal` command. */
export interface CliLoginOperations {
  /** `fingerprint`: SHA-256 of the cluster's CA, 64 hex digits. */
  'account.cli-login.setup': { input: NoInput; output: { fingerprint: string } };
  'account.cli-login.get': { input: CodeInput; output: CliLoginView };
  'account.cli-login.approve': { input: CodeInput; output: CliLoginView };
  'account.cli-login.deny': { input: CodeInput; output: CliLoginView };
  'account.logout': { input: NoInput; output: { name: string } };
  /** `file`: the new credentials on the controller's host. */
  'controller.rotate-credentials': { input: NoInput; output: { file: string } };
}

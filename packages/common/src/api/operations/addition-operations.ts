import type { Base64 } from '../../base/numbers.js';
import type {
  AdditionLine,
  AdditionSummary,
  AdditionView,
  NewHost,
  NewHostProxy,
} from '../views/addition-views.js';
import type { Name, NoInput } from './inputs.js';

/** @asType integer @minimum 1 */
type AdditionId = number;

/** For hosts whose sudo asks for a password. It is never stored. @maxLength 1000 @writeOnly */
type SudoPassword = string;

/** Adding hosts over SSH, by the controller. The work continues after the response: read it with `addition.get`. */
export interface AdditionOperations {
  'addition.read-list': {
    input: {
      /** A CSV file, an Ansible inventory or one host per line: at most 256 KiB, as base64. @writeOnly */
      content: Base64;
      /** The file's name, for errors. */
      file?: Name;
    };
    output: {
      hosts: readonly NewHost[];
      /** Which columns, variables and hosts were ignored. */
      warnings: readonly string[];
    };
  };
  /** Creates a key pair, and reads the host keys. */
  'addition.create': {
    input: {
      /** @minItems 1 @maxItems 100 */
      hosts: readonly NewHost[];
      proxy?: NewHostProxy;
    };
    output: AdditionView;
  };
  'addition.list': { input: NoInput; output: { additions: readonly AdditionSummary[] } };
  'addition.get': { input: { id: AdditionId }; output: AdditionView };
  /** The last 200 lines. */
  'addition.output': { input: { id: AdditionId; name: Name }; output: { lines: readonly AdditionLine[] } };
  /** Logs in only to hosts whose host key is confirmed. */
  'addition.check': {
    input: {
      id: AdditionId;
      /** Host keys to trust for this addition. @maxItems 100 */
      confirm?: readonly { name: Name; fingerprint: Name }[];
      sudoPassword?: SudoPassword;
    };
    output: AdditionView;
  };
  /** Installs the hosts that are `ready`, and continues with those that `failed`. */
  'addition.install': { input: { id: AdditionId; sudoPassword?: SudoPassword }; output: AdditionView };
  /** Hosts that have joined stay in the cluster. */
  'addition.cancel': { input: { id: AdditionId }; output: AdditionView };
}

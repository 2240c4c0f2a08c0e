import type { Integer } from '../../base/numbers.js';
import type { SecretView } from '../views/cluster-views.js';
import type { NoInput, VersionBase } from './inputs.js';

/** @pattern {@link secretNamePattern} @expected {@link secretNameExpected} */
type SecretName = string;

/** Secrets. No operation returns their values. */
export interface SecretOperations {
  /** Nodes that use the secret receive the value with the next revision. Setting the same value changes nothing. */
  'secret.set': {
    input: VersionBase & {
      name: SecretName;
      /** Text of 4 characters to 512 KiB. @writeOnly */
      value: string;
    };
    output: SecretView;
  };
  'secret.recipient': {
    input: NoInput;
    output: {
      /** The cluster's public age key: `age1...`. */
      recipient: string;
    };
  };
  'secret.list': { input: NoInput; output: { secrets: readonly SecretView[] } };
  /** Fails with `failed_precondition` if the newest revision uses the secret, unless `force` is set. */
  'secret.remove': {
    input: VersionBase & {
      name: SecretName;
      /** Remove it even if it is in use. */
      force?: boolean;
    };
    output: {
      name: string;
      /** Revisions that use the secret and can't be restored anymore. */
      revisions: readonly Integer[];
    };
  };
}

// Original file: shoal/v1/link.proto


/**
 * A version of a set of keys that sign tokens.
 */
export interface SuppliedKeySet {
  'name'?: (string);
  'version'?: (string);
  /**
   * `KeySetContent` (packages/common) as JSON, encrypted like `SealedSecret.sealed`. The associated data begins with
   * "shoal signing keys for a node".
   */
  'sealed'?: (Buffer | Uint8Array | string);
}

/**
 * A version of a set of keys that sign tokens.
 */
export interface SuppliedKeySet__Output {
  'name': (string);
  'version': (string);
  /**
   * `KeySetContent` (packages/common) as JSON, encrypted like `SealedSecret.sealed`. The associated data begins with
   * "shoal signing keys for a node".
   */
  'sealed': (Buffer);
}

// Original file: shoal/v1/link.proto


export interface SuppliedCertificate {
  'name'?: (string);
  'version'?: (string);
  /**
   * The host names and IP addresses that it is valid for.
   */
  'hosts'?: (string)[];
  /**
   * PEM: the certificate, then its issuers. Empty: the node gets its own by `Link.SignCertificate`.
   */
  'chain'?: (string);
  /**
   * The key as PEM, encrypted like `SealedSecret.sealed`. The associated data begins with "shoal certificate for a node".
   */
  'sealedKey'?: (Buffer | Uint8Array | string);
}

export interface SuppliedCertificate__Output {
  'name': (string);
  'version': (string);
  /**
   * The host names and IP addresses that it is valid for.
   */
  'hosts': (string)[];
  /**
   * PEM: the certificate, then its issuers. Empty: the node gets its own by `Link.SignCertificate`.
   */
  'chain': (string);
  /**
   * The key as PEM, encrypted like `SealedSecret.sealed`. The associated data begins with "shoal certificate for a node".
   */
  'sealedKey': (Buffer);
}

// Original file: shoal/v1/link.proto


export interface SigningRequest {
  'name'?: (string);
  /**
   * PKCS#10 as PEM, for an ECDSA P-256 key. Only the key is used: the controller chooses the host names.
   */
  'csrPem'?: (string);
}

export interface SigningRequest__Output {
  'name': (string);
  /**
   * PKCS#10 as PEM, for an ECDSA P-256 key. Only the key is used: the controller chooses the host names.
   */
  'csrPem': (string);
}

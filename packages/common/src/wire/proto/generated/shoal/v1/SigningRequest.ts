// Original file: shoal/v1/link.proto


export interface SigningRequest {
  'name'?: (string);
  /**
   * PKCS#10 as PEM, for an ECDSA P-256 key. Only the key is used: the controller chooses the host names.
   */
  'csrPem'?: (string);
  /**
   * The replicated service whose own certificate it is; see `ServiceIdentity`. Empty: the node's other services share it.
   */
  'service'?: (string);
}

export interface SigningRequest__Output {
  'name': (string);
  /**
   * PKCS#10 as PEM, for an ECDSA P-256 key. Only the key is used: the controller chooses the host names.
   */
  'csrPem': (string);
  /**
   * The replicated service whose own certificate it is; see `ServiceIdentity`. Empty: the node's other services share it.
   */
  'service': (string);
}

// Original file: shoal/v1/link.proto


/**
 * The HTTP-01 challenges of ACME that load balancers answer with TOKEN.thumbprint.
 */
export interface Challenges {
  /**
   * Of the ACME account's key (RFC 7638).
   */
  'thumbprint'?: (string);
  /**
   * Empty: none are answered.
   */
  'hosts'?: (string)[];
}

/**
 * The HTTP-01 challenges of ACME that load balancers answer with TOKEN.thumbprint.
 */
export interface Challenges__Output {
  /**
   * Of the ACME account's key (RFC 7638).
   */
  'thumbprint': (string);
  /**
   * Empty: none are answered.
   */
  'hosts': (string)[];
}

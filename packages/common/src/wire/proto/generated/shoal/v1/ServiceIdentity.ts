// Original file: shoal/v1/link.proto


/**
 * A replicated service has its own key for each certificate from the cluster's CA. That also certifies its peer name.
 */
export interface ServiceIdentity {
  'service'?: (string);
  /**
   * Names in `CertificateSupply.certificates`.
   */
  'certificates'?: (string)[];
  /**
   * None of its nodes runs it without the peer name, so they can require that of each other. Agents never revoke this.
   */
  'required'?: (boolean);
}

/**
 * A replicated service has its own key for each certificate from the cluster's CA. That also certifies its peer name.
 */
export interface ServiceIdentity__Output {
  'service': (string);
  /**
   * Names in `CertificateSupply.certificates`.
   */
  'certificates': (string)[];
  /**
   * None of its nodes runs it without the peer name, so they can require that of each other. Agents never revoke this.
   */
  'required': (boolean);
}

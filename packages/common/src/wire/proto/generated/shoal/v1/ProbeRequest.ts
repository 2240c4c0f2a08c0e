// Original file: shoal/v1/link.proto


export interface ProbeRequest {
  'id'?: (string);
  /**
   * IP address. The port is always 9896, where `shoal host check` listens meanwhile.
   */
  'address'?: (string);
}

export interface ProbeRequest__Output {
  'id': (string);
  /**
   * IP address. The port is always 9896, where `shoal host check` listens meanwhile.
   */
  'address': (string);
}

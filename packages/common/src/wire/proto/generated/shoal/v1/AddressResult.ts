// Original file: shoal/v1/link.proto


export interface AddressResult {
  'id'?: (string);
  /**
   * For `check`: host:port.
   */
  'address'?: (string);
  /**
   * Why the step failed, for people; empty: it didn't.
   */
  'error'?: (string);
}

export interface AddressResult__Output {
  'id': (string);
  /**
   * For `check`: host:port.
   */
  'address': (string);
  /**
   * Why the step failed, for people; empty: it didn't.
   */
  'error': (string);
}

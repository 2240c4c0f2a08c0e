// Original file: shoal/v1/enrollment.proto


export interface AddControllerRequest {
  'secret'?: (string);
  /**
   * The new controller's name, for the audit log.
   */
  'name'?: (string);
  /**
   * Random, and kept by the new host. With the same value, it can use the token again until that expires.
   */
  'hostSecret'?: (string);
}

export interface AddControllerRequest__Output {
  'secret': (string);
  /**
   * The new controller's name, for the audit log.
   */
  'name': (string);
  /**
   * Random, and kept by the new host. With the same value, it can use the token again until that expires.
   */
  'hostSecret': (string);
}

// Original file: shoal/v1/enrollment.proto


export interface AddControllerResponse {
  /**
   * A `ControllerSetup`: files of the data directory, and settings. Secret.
   */
  'setupJson'?: (string);
}

export interface AddControllerResponse__Output {
  /**
   * A `ControllerSetup`: files of the data directory, and settings. Secret.
   */
  'setupJson': (string);
}

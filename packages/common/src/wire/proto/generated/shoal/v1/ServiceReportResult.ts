// Original file: shoal/v1/link.proto


export interface ServiceReportResult {
  'id'?: (string);
  /**
   * A list of objects whose values are texts, numbers, booleans or null.
   */
  'rowsJson'?: (string);
  /**
   * Why there are no rows; empty if the command succeeded.
   */
  'error'?: (string);
}

export interface ServiceReportResult__Output {
  'id': (string);
  /**
   * A list of objects whose values are texts, numbers, booleans or null.
   */
  'rowsJson': (string);
  /**
   * Why there are no rows; empty if the command succeeded.
   */
  'error': (string);
}

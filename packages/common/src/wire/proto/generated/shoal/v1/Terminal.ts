// Original file: shoal/v1/link.proto


export interface Terminal {
  'rows'?: (number);
  'columns'?: (number);
  /**
   * The value of TERM.
   */
  'type'?: (string);
}

export interface Terminal__Output {
  'rows': (number);
  'columns': (number);
  /**
   * The value of TERM.
   */
  'type': (string);
}

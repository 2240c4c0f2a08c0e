// Original file: shoal/v1/link.proto


export interface PopularPath {
  'host'?: (string);
  'path'?: (string);
  /**
   * Port of the backend that answered; 0: none.
   */
  'port'?: (number);
}

export interface PopularPath__Output {
  'host': (string);
  'path': (string);
  /**
   * Port of the backend that answered; 0: none.
   */
  'port': (number);
}

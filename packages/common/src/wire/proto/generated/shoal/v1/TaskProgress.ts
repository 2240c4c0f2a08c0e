// Original file: shoal/v1/link.proto


/**
 * The fields are as in `Tasks`.
 */
export interface TaskProgress {
  'id'?: (string);
  'stage'?: (string);
  'state'?: (string);
  'message'?: (string);
  'output'?: (string);
}

/**
 * The fields are as in `Tasks`.
 */
export interface TaskProgress__Output {
  'id': (string);
  'stage': (string);
  'state': (string);
  'message': (string);
  'output': (string);
}

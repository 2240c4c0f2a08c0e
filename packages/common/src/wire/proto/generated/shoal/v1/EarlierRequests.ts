// Original file: shoal/v1/link.proto


/**
 * The requests of a service that passed the gates of other nodes.
 */
export interface EarlierRequests {
  'service'?: (string);
  'requests'?: (number);
  'errors'?: (number);
}

/**
 * The requests of a service that passed the gates of other nodes.
 */
export interface EarlierRequests__Output {
  'service': (string);
  'requests': (number);
  'errors': (number);
}

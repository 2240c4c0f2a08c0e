// Original file: shoal/v1/link.proto


/**
 * What a drained service is still working on. The first request starts the time limits.
 */
export interface OpenRequestsRequest {
  'id'?: (string);
  'service'?: (string);
}

/**
 * What a drained service is still working on. The first request starts the time limits.
 */
export interface OpenRequestsRequest__Output {
  'id': (string);
  'service': (string);
}

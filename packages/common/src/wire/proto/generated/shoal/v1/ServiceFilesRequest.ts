// Original file: shoal/v1/link.proto


/**
 * List the files that a service's steps write.
 */
export interface ServiceFilesRequest {
  'id'?: (string);
  'service'?: (string);
}

/**
 * List the files that a service's steps write.
 */
export interface ServiceFilesRequest__Output {
  'id': (string);
  'service': (string);
}

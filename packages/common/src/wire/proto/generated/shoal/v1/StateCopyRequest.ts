// Original file: shoal/v1/link.proto


export interface StateCopyRequest {
  'id'?: (string);
}

export interface StateCopyRequest__Output {
  'id': (string);
}

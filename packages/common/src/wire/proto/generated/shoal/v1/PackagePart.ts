// Original file: shoal/v1/link.proto


export interface PackagePart {
  /**
   * At most 256 KiB. Empty: the file ends before the offset.
   */
  'data'?: (Buffer | Uint8Array | string);
}

export interface PackagePart__Output {
  /**
   * At most 256 KiB. Empty: the file ends before the offset.
   */
  'data': (Buffer);
}

// Original file: shoal/v1/link.proto


/**
 * Run one of a service's actions, as the manifest in force defines it.
 */
export interface ActionRequest {
  'id'?: (string);
  'service'?: (string);
  'action'?: (string);
  'values'?: ({[key: string]: string});
  'file'?: (Buffer | Uint8Array | string);
  'confirmed'?: (boolean);
  '_file'?: "file";
}

/**
 * Run one of a service's actions, as the manifest in force defines it.
 */
export interface ActionRequest__Output {
  'id': (string);
  'service': (string);
  'action': (string);
  'values': ({[key: string]: string});
  'file'?: (Buffer);
  'confirmed': (boolean);
  '_file'?: "file";
}

// Original file: shoal/v1/link.proto


/**
 * Each outcome is `answered`, `refused`, `silent` or `unknown`.
 */
export interface ProbeResult {
  'id'?: (string);
  'tcp'?: (string);
  'udp'?: (string);
}

/**
 * Each outcome is `answered`, `refused`, `silent` or `unknown`.
 */
export interface ProbeResult__Output {
  'id': (string);
  'tcp': (string);
  'udp': (string);
}

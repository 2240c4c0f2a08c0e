// Original file: shoal/v1/link.proto


export interface ConsumerUseResult {
  'id'?: (string);
  /**
   * A list of `ConsumerCalls` (packages/common), or of pairs of a consumer and a time in ms since the epoch.
   */
  'json'?: (string);
}

export interface ConsumerUseResult__Output {
  'id': (string);
  /**
   * A list of `ConsumerCalls` (packages/common), or of pairs of a consumer and a time in ms since the epoch.
   */
  'json': (string);
}

// Original file: shoal/v1/link.proto


export interface Welcome {
  'clusterId'?: (string);
  'controllerVersion'?: (string);
  /**
   * Addresses (host:port) to join the gossip by.
   */
  'gossipSeeds'?: (string)[];
  /**
   * Seconds between the agent's reports when nothing changes.
   */
  'reportIntervalS'?: (number);
  /**
   * The controller finds the fields of log lines with these parsers itself: see `LogRecord.parser`.
   */
  'logParsers'?: (string)[];
  'sendsNodeList'?: (boolean);
  /**
   * Both are always true. Without them, an agent of 0.4.0 or older sends its logs uncompressed, and drops its list of nodes.
   */
  'logBlocks'?: (boolean);
  '_logBlocks'?: "logBlocks";
  '_sendsNodeList'?: "sendsNodeList";
}

export interface Welcome__Output {
  'clusterId': (string);
  'controllerVersion': (string);
  /**
   * Addresses (host:port) to join the gossip by.
   */
  'gossipSeeds': (string)[];
  /**
   * Seconds between the agent's reports when nothing changes.
   */
  'reportIntervalS': (number);
  /**
   * The controller finds the fields of log lines with these parsers itself: see `LogRecord.parser`.
   */
  'logParsers': (string)[];
  'sendsNodeList'?: (boolean);
  /**
   * Both are always true. Without them, an agent of 0.4.0 or older sends its logs uncompressed, and drops its list of nodes.
   */
  'logBlocks'?: (boolean);
  '_logBlocks'?: "logBlocks";
  '_sendsNodeList'?: "sendsNodeList";
}

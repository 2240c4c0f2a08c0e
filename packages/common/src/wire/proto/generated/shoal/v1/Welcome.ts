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
  /**
   * Absent: the controller was rolled back to a version without `NodeList`, so the node drops its list.
   */
  'sendsNodeList'?: (boolean);
  /**
   * The controller accepts `LogBatch.blocks`.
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
  /**
   * Absent: the controller was rolled back to a version without `NodeList`, so the node drops its list.
   */
  'sendsNodeList'?: (boolean);
  /**
   * The controller accepts `LogBatch.blocks`.
   */
  'logBlocks'?: (boolean);
  '_logBlocks'?: "logBlocks";
  '_sendsNodeList'?: "sendsNodeList";
}

// Original file: shoal/v1/link.proto


/**
 * What a node has seen of a service's change. Texts are for people.
 */
export interface ServiceEvidence {
  'service'?: (string);
  /**
   * What shows that the change is good. If `traffic` is `enough`, the last entry is about that.
   */
  'found'?: (string)[];
  /**
   * Why there isn't more.
   */
  'gaps'?: (string)[];
  /**
   * What would have failed the change with `GatePolicy.changed_answers` = `stop`.
   */
  'warnings'?: (string)[];
  /**
   * `enough`: its own requests were compared; `few`: they were watched, but were too few; empty: they weren't watched;
   * `none`: it serves no HTTP, so its health check is the evidence; `stopped`: an operator has stopped it.
   */
  'traffic'?: (string);
  /**
   * The change restarted its process.
   */
  'restarted'?: (boolean);
  /**
   * As in `StepFailure`.
   */
  'lastingSteps'?: (string)[];
  /**
   * Its own log doesn't show all that matters, so its load balancers should be asked about this time before the report too.
   */
  'reviewMs'?: (number);
  /**
   * For at least this long after the offer, downloads and builds left the old version alone. Only for a service in a pool.
   */
  'preparedMs'?: (number);
  /**
   * The requests that passed its gate, and how many of them failed. Only if that gave no warning.
   */
  'requests'?: (number);
  'errors'?: (number);
  '_reviewMs'?: "reviewMs";
  '_preparedMs'?: "preparedMs";
  '_requests'?: "requests";
  '_errors'?: "errors";
}

/**
 * What a node has seen of a service's change. Texts are for people.
 */
export interface ServiceEvidence__Output {
  'service': (string);
  /**
   * What shows that the change is good. If `traffic` is `enough`, the last entry is about that.
   */
  'found': (string)[];
  /**
   * Why there isn't more.
   */
  'gaps': (string)[];
  /**
   * What would have failed the change with `GatePolicy.changed_answers` = `stop`.
   */
  'warnings': (string)[];
  /**
   * `enough`: its own requests were compared; `few`: they were watched, but were too few; empty: they weren't watched;
   * `none`: it serves no HTTP, so its health check is the evidence; `stopped`: an operator has stopped it.
   */
  'traffic': (string);
  /**
   * The change restarted its process.
   */
  'restarted': (boolean);
  /**
   * As in `StepFailure`.
   */
  'lastingSteps': (string)[];
  /**
   * Its own log doesn't show all that matters, so its load balancers should be asked about this time before the report too.
   */
  'reviewMs'?: (number);
  /**
   * For at least this long after the offer, downloads and builds left the old version alone. Only for a service in a pool.
   */
  'preparedMs'?: (number);
  /**
   * The requests that passed its gate, and how many of them failed. Only if that gave no warning.
   */
  'requests'?: (number);
  'errors'?: (number);
  '_reviewMs'?: "reviewMs";
  '_preparedMs'?: "preparedMs";
  '_requests'?: "requests";
  '_errors'?: "errors";
}

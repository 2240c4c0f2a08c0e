// Original file: shoal/v1/link.proto


export interface AnswersOfRoute {
  'name'?: (string);
  'served'?: (number);
  'refused'?: (number);
  'failed'?: (number);
  'status'?: (number);
  /**
   * What clients got: `html`, `json`, `xml`, `text`, `other`, `empty`, `truncated`, or `abandoned` if they gave up.
   */
  'bodies'?: ({[key: string]: number});
}

export interface AnswersOfRoute__Output {
  'name': (string);
  'served': (number);
  'refused': (number);
  'failed': (number);
  'status': (number);
  /**
   * What clients got: `html`, `json`, `xml`, `text`, `other`, `empty`, `truncated`, or `abandoned` if they gave up.
   */
  'bodies': ({[key: string]: number});
}

// Original file: shoal/v1/link.proto


export interface AnswersOfRoute {
  'name'?: (string);
  'served'?: (number);
  'refused'?: (number);
  'failed'?: (number);
  'status'?: (number);
}

export interface AnswersOfRoute__Output {
  'name': (string);
  'served': (number);
  'refused': (number);
  'failed': (number);
  'status': (number);
}

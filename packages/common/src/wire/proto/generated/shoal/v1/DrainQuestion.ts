// Original file: shoal/v1/link.proto


export interface DrainQuestion {
  'service'?: (string);
}

export interface DrainQuestion__Output {
  'service': (string);
}

// Original file: shoal/v1/link.proto


/**
 * Sealed copies of databases. `CONNECT /copy/TOKEN` at the health port of a service's primary leads to its copy.
 */
export interface DatabaseCopies {
  'token'?: (string);
  'services'?: (string)[];
}

/**
 * Sealed copies of databases. `CONNECT /copy/TOKEN` at the health port of a service's primary leads to its copy.
 */
export interface DatabaseCopies__Output {
  'token': (string);
  'services': (string)[];
}

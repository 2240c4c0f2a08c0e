// Original file: shoal/v1/link.proto


/**
 * Run the command of one of a service's reports, as the manifest in force defines it.
 */
export interface ServiceReportRequest {
  'id'?: (string);
  'service'?: (string);
  'report'?: (string);
}

/**
 * Run the command of one of a service's reports, as the manifest in force defines it.
 */
export interface ServiceReportRequest__Output {
  'id': (string);
  'service': (string);
  'report': (string);
}

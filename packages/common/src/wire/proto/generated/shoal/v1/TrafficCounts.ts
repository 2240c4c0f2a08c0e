// Original file: shoal/v1/link.proto


/**
 * Requests of one group.
 */
export interface TrafficCounts {
  /**
   * `all`: every request, with an empty name. `route`, `backend`, `client`: the same requests, divided.
   * `consumer`: those that have one.
   * `call`, `connection`: the service's HTTP calls and TCP connections through its local proxy, by the called service. They
   * are not in `all`. `backend` also has those calls, by instance.
   */
  'by'?: (string);
  /**
   * The route (`/orders/{id}`), backend (host:port) or network of clients (`192.0.2.0/24`). `other`: those without a place in the
   * limited list of names.
   */
  'name'?: (string);
  'requests'?: (number);
  /**
   * Answered with 5xx, or not at all.
   */
  'errors'?: (number);
  /**
   * Refused because of the lease's limit.
   */
  'refused'?: (number);
  /**
   * Latencies: numbers of the buckets that aren't empty, rising, and their counts. packages/common defines the buckets.
   */
  'buckets'?: (number)[];
  'bucketCounts'?: (number)[];
  /**
   * Requests that were answered with 1xx, 2xx, 3xx and 4xx, in this order; `errors` has 5xx.
   */
  'statusClasses'?: (number)[];
}

/**
 * Requests of one group.
 */
export interface TrafficCounts__Output {
  /**
   * `all`: every request, with an empty name. `route`, `backend`, `client`: the same requests, divided.
   * `consumer`: those that have one.
   * `call`, `connection`: the service's HTTP calls and TCP connections through its local proxy, by the called service. They
   * are not in `all`. `backend` also has those calls, by instance.
   */
  'by': (string);
  /**
   * The route (`/orders/{id}`), backend (host:port) or network of clients (`192.0.2.0/24`). `other`: those without a place in the
   * limited list of names.
   */
  'name': (string);
  'requests': (number);
  /**
   * Answered with 5xx, or not at all.
   */
  'errors': (number);
  /**
   * Refused because of the lease's limit.
   */
  'refused': (number);
  /**
   * Latencies: numbers of the buckets that aren't empty, rising, and their counts. packages/common defines the buckets.
   */
  'buckets': (number)[];
  'bucketCounts': (number)[];
  /**
   * Requests that were answered with 1xx, 2xx, 3xx and 4xx, in this order; `errors` has 5xx.
   */
  'statusClasses': (number)[];
}

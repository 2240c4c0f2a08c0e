import type { Integer } from '../../base/numbers.js';
import type { RouteList, TestedRoute } from '../../model/routing/route-views.js';
import type { Name } from './inputs.js';

/** `Name: value`. @maxLength 8192 */
type HeaderLine = string;

/** The routes of load balancers. */
export interface RouteOperations {
  /** Reads the revision that runs or is being rolled out. */
  'route.list': {
    input: {
      /** The load balancer. */
      service: Name;
      /** Also ask its nodes for their requests. */
      traffic?: boolean;
    };
    output: RouteList;
  };
  /** Reads the revision that runs or is being rolled out. It sends no request, and checks no credentials. */
  'route.test': {
    input: {
      /** As a client would send it: it isn't normalized. @minLength 1 @maxLength 8192 */
      url: string;
      /** @pattern ^[A-Za-z-]{1,30}$ @default GET */
      method?: string;
      /** `Host` replaces the URL's host. @maxItems 100 */
      headers?: readonly HeaderLine[];
      /** The client's IP address. Default: unknown. @maxLength 100 */
      client?: string;
      /** Only this load balancer. */
      service?: Name;
      /** Only the load balancers on this node. */
      node?: Name;
      /** Read this spec (YAML) instead. @maxLength 900000 */
      spec?: string;
      /** Name of the spec's file, for error messages. @maxLength 500 @default cluster.yaml */
      file?: string;
    };
    output: {
      /** The revision that was read; 0 with `spec`. */
      revision: Integer;
      /** The load balancers on the URL's port. If some have a virtual host for it, only those. */
      balancers: readonly TestedRoute[];
    };
  };
}

import type { ProbeView } from '../../model/ports/probe-view.js';
import type { HostRequirementsView } from '../views/host-check-views.js';
import type { Name } from './inputs.js';

/** The cluster's part in the check of new hosts. Neither operation changes anything. */
export interface HostCheckOperations {
  'host.requirements': {
    input: {
      /** In the order in which they would join. @maxItems 10000 */
      hosts: readonly {
        name: Name;
        /** Default: `default`. */
        site?: Name;
        /** Its IP address. Without it, ports that are bound to that address are left out. */
        address?: Name;
      }[];
    };
    output: HostRequirementsView;
  };
  /** Each probe opens one TCP connection and sends a few UDP packets, always to port 9896. */
  'host.probe': {
    input: {
      /** @maxItems 100 */
      probes: readonly {
        /** A node, or `controller`. */
        from: Name;
        /** An IP address. */
        to: Name;
      }[];
    };
    output: { results: readonly ProbeView[] };
  };
}

import type { FirewallView } from '../views/firewall-views.js';

/** Who may connect to each service. */
export interface FirewallOperations {
  'firewall.get': {
    input: {
      /** Only this one. Default: all. */
      readonly service?: string;
      /** Ask the nodes for their newest visitors first. Default: those that they report every 30 seconds. */
      readonly fresh?: boolean;
    };
    output: FirewallView;
  };
  'firewall.close': {
    input: {
      /** The services that should stop recording, and refuse undeclared clients. Default: all. */
      readonly services?: readonly string[];
    };
    output: {
      /** Those that were recording. */
      readonly closed: readonly string[];
    };
  };
}

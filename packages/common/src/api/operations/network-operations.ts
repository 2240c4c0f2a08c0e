import type { NetworkView } from '../views/network-views.js';
import type { NoInput } from './inputs.js';

/** How the services on different nodes reach each other. */
export interface NetworkOperations {
  'network.get': { input: NoInput; output: NetworkView };
}

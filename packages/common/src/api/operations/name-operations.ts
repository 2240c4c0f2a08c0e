import type { Name } from './inputs.js';

/** Names and addresses of nodes. */
export interface NameOperations {
  /** The node must be connected. Its services keep running. Logs and events so far keep the old name. */
  'node.rename': {
    input: { name: Name; newName: Name };
    output: {
      /** The new name. */
      name: string;
      /** The revision that has the new name; null: the spec doesn't name the node. */
      revision: number | null;
      warnings: readonly string[];
    };
  };
  /** The node must be connected. If the address doesn't work, the node keeps the previous one. */
  'node.readdress': {
    input: {
      name: Name;
      /**
       * One of the host's IP addresses, or `auto`.
       * @maxLength 100
       */
      address: string;
      /** The node's `chosenAddress`, or `auto` without one. If it has another by now, the request is refused. @maxLength 100 */
      basedOn?: string;
    };
    output: {
      name: string;
      /** What the node announces now, host:port. */
      address: string;
      previous: string;
    };
  };
}

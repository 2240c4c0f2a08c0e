/**
 * `active`: it manages the cluster. `waiting`: its data comes from elsewhere, and it hasn't taken over yet.
 * `standby`: another controller manages the cluster, so this one changes nothing.
 */
export type ControllerRole = 'active' | 'standby' | 'waiting';

/** Where a controller runs. */
export interface ControllerPlace {
  readonly host: string;
  /** Where agents connect, host:port. */
  readonly addresses: readonly string[];
}

/** The controller that answers, and what it knows about others of its cluster. */
export interface ControllerView extends ControllerPlace {
  readonly role: ControllerRole;
  /** Rises with each takeover; 0: none is known yet. */
  readonly term: number;
  /** The controller of that term; null if none is known yet. */
  readonly active: ControllerPlace | null;
  /** Other controllers that are running on standby. */
  readonly standby: readonly ControllerPlace[];
}

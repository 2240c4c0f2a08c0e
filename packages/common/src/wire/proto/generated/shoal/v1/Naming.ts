// Original file: shoal/v1/link.proto


export interface Naming {
  /**
   * The IP address that an operator chose for this node; empty: none.
   */
  'chosenAddress'?: (string);
  /**
   * `HostNames.digest` of the node's list; empty: it has none. Any other text: it needs the whole list.
   */
  'hostsDigest'?: (string);
  /**
   * Why /etc/hosts isn't up to date, for people; empty: it is.
   */
  'hostsProblem'?: (string);
}

export interface Naming__Output {
  /**
   * The IP address that an operator chose for this node; empty: none.
   */
  'chosenAddress': (string);
  /**
   * `HostNames.digest` of the node's list; empty: it has none. Any other text: it needs the whole list.
   */
  'hostsDigest': (string);
  /**
   * Why /etc/hosts isn't up to date, for people; empty: it is.
   */
  'hostsProblem': (string);
}

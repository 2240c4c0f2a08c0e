// Original file: shoal/v1/link.proto


export interface VisitorsResult {
  'id'?: (string);
  /**
   * Like `HostState.firewall_json`, with the clients of public ports. Empty: the node has no firewall.
   */
  'firewallJson'?: (string);
}

export interface VisitorsResult__Output {
  'id': (string);
  /**
   * Like `HostState.firewall_json`, with the clients of public ports. Empty: the node has no firewall.
   */
  'firewallJson': (string);
}

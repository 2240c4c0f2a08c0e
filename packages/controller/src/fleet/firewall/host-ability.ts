/** Whether a node's facts show that it can't have rules. One that has never connected has no facts. */
export function lacksFirewall({ supervisor, firewall }: Readonly<Record<string, string>>): boolean {
  return supervisor !== undefined && firewall === undefined;
}

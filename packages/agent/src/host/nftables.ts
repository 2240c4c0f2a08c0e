/** A drop-in for nftables.service that runs `load` while `unit` is active. */
export function restoreDropin(unit: string, load: string): string {
  const restore = `-/bin/sh -c 'if systemctl -q is-active ${unit}; then ${load}; fi'`;
  return `# Written by Shoal. This unit deletes all rules when it starts, reloads or stops.
[Service]
ExecStartPost=${restore}
ExecReload=${restore}
ExecStopPost=${restore}
`;
}

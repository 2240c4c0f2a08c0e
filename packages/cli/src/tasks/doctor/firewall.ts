import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { gossipInbound, type InboundPort, isExposed, parseAddress } from '@shoal/common';
import { type Check, ok, skipped, warning } from './check.js';
import { timeoutMs } from './ports.js';

/** The port of a setting such as `grpc.listen`, if other hosts can use it. `members`: host:port of those that do. */
export function ownInbound(name: string, listen: string, members?: readonly string[]): InboundPort[] {
  if (listen === 'off') return [];
  const { host, port } = parseAddress(listen);
  if (port === 0 || !isExposed(host)) return [];
  return gossipInbound(port, members?.map((member) => parseAddress(member, 0).host) ?? [])
    .filter(({ protocol }) => name === 'gossip' || protocol === 'tcp')
    .map((need) => ({ ...need, name, fromEach: members !== undefined }));
}

/** Checks the rules of this host's firewall. `address`: the host's own in the cluster. */
export async function checkFirewall(needs: readonly InboundPort[], address: string): Promise<Check[]> {
  if (needs.length === 0) return [];
  if (process.getuid?.() !== 0) return [skipped('firewall', "Only root can read the firewall's rules")];
  const { blockedPorts, firewallScript, parseFirewall } = await import('@shoal/hosts/firewall');
  const limits = { timeout: timeoutMs, maxBuffer: 4_000_000 };
  const read = await promisify(execFile)('sh', ['-c', firewallScript], limits).catch(() => undefined);
  if (read === undefined) return [skipped('firewall', "The firewall's rules couldn't be read")];
  const blocked = blockedPorts(parseFirewall(read.stdout), needs, address);
  if (blocked.length === 0) return [ok('firewall', 'Found no rule on this host that blocks a needed port')];
  return blocked.map(({ text, remedy }) => warning('firewall', text, remedy));
}

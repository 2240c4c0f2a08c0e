import { lookup, Resolver } from 'node:dns/promises';
import { isIPv6 } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { doubledWait, lengthOfTime, ShoalError } from '@shoal/common';
import type { TxtRecord } from './dns-hook.js';
import type { DnsProvider } from './settings.js';

/** The queries that find where a record belongs. */
export interface ZoneResolver {
  resolveCname(name: string): Promise<string[]>;
  resolveNs(name: string): Promise<string[]>;
  resolve4(name: string): Promise<string[]>;
}

/** A resolver that asks these servers (`host:port`); without any, those of the system. */
export async function createResolver(servers: readonly string[]): Promise<Resolver> {
  const resolver = new Resolver({ timeout: 2000, tries: 2 });
  if (servers.length > 0) resolver.setServers(await Promise.all(servers.map(withAddress)));
  return resolver;
}

async function withAddress(server: string): Promise<string> {
  const { hostname, port } = new URL(`dns://${server}`);
  const { address } = await lookup(hostname.replace(/^\[|\]$/g, '')).catch(() => {
    throw new ShoalError('acme-dns-not-visible', `The DNS server ${hostname} has no address`, {
      hint: "Check the provider's resolvers in controller.yaml.",
    });
  });
  return `${isIPv6(address) ? `[${address}]` : address}:${port}`;
}

/** The name of a host's challenge record, with a final dot. It follows CNAMEs, as the CA does. */
export async function recordNameOf(
  host: string,
  resolver: Pick<ZoneResolver, 'resolveCname'>,
): Promise<string> {
  let name = `_acme-challenge.${host}`;
  for (let followed = 0; followed < 10; followed += 1) {
    const [target] = await resolver.resolveCname(name).catch(() => []);
    // The name is passed to hooks.
    if (target === undefined || !/^\w[\w.-]*$/.test(target)) break;
    name = target;
  }
  return `${name}.`;
}

/**
 * `address:53` of each name server of the zone that a name is in. Asking them avoids caches, which would remember
 * that the record was missing. Empty if none is found.
 */
export async function nameServersOf(fqdn: string, resolver: ZoneResolver): Promise<string[]> {
  for (let zone = fqdn; /\../.test(zone); zone = zone.slice(zone.indexOf('.') + 1)) {
    const servers = await resolver.resolveNs(zone).catch(() => []);
    if (servers.length === 0) continue;
    const addresses = await Promise.all(servers.map((server) => resolver.resolve4(server).catch(() => [])));
    return addresses.flatMap(([address]) => (address === undefined ? [] : [`${address}:53`]));
  }
  return [];
}

/** Waits until every server returns the records. @throws ShoalError `acme-dns-not-visible` */
export async function waitUntilVisible(
  records: readonly TxtRecord[],
  { name, resolvers, propagationTimeoutMs }: DnsProvider,
  signal: AbortSignal,
): Promise<void> {
  const deadline = performance.now() + propagationTimeoutMs;
  for (const record of records) {
    const servers =
      resolvers.length > 0 ? resolvers : await nameServersOf(record.fqdn, await createResolver([]));
    for (const server of servers.length > 0 ? servers : [undefined]) {
      const resolver = await createResolver(server === undefined ? [] : [server]);
      for (let looks = 0; ; looks += 1) {
        const problem = await whyMissing(record, resolver);
        if (problem === undefined) break;
        if (performance.now() > deadline) {
          throw new ShoalError(
            'acme-dns-not-visible',
            `The TXT record ${record.fqdn} didn't appear at ${server ?? "the system's resolver"} within ${lengthOfTime(propagationTimeoutMs)}: ${problem}`,
            {
              hint: `Check the hook of DNS provider "${name}", or change its propagationTimeout or resolvers.`,
            },
          );
        }
        await delay(doubledWait(250, looks, 4000), undefined, { signal });
      }
    }
  }
}

async function whyMissing({ fqdn, value }: TxtRecord, resolver: Resolver): Promise<string | undefined> {
  try {
    const values = (await resolver.resolveTxt(fqdn)).map((parts) => parts.join(''));
    return values.includes(value) ? undefined : 'it has only other values';
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    return code === 'ENODATA' || code === 'ENOTFOUND'
      ? 'it has no such record'
      : `the query failed with ${code}`;
  }
}

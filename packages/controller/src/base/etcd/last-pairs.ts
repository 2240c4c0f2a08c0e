import { type EtcdClient, maximumOperations } from './client.js';
import type { CallOptions } from './connection.js';
import { keyAfter, type Span } from './key-space.js';
import type { Pair } from './wire.js';

const digits = 10;

/** Cuts a span that starts at an existing key. Long lists have numbered keys, so it cuts at the next digits. */
function cut({ from, to }: Span): Span[] {
  const cuts = [from, keyAfter(from)];
  const differsAt = from.findIndex((byte, index) => byte !== to[index]);
  for (
    let at = Math.max(0, differsAt);
    at < from.length && cuts.length + digits <= maximumOperations;
    at += 1
  ) {
    const byte = from.readUInt8(at);
    for (let next = byte + 1; next <= Math.min(255, byte + digits); next += 1) {
      const key = Buffer.concat([from.subarray(0, at), Buffer.of(next)]);
      if (key.compare(to) < 0) cuts.push(key);
    }
  }
  return cuts.sort(Buffer.compare).map((start, index) => ({ from: start, to: cuts[index + 1] ?? to }));
}

/**
 * The last keys of a span with their values, in ascending order. To sort in descending order, etcd would load
 * every value of the span. Counting only needs its index, so this counts to find where the last keys begin.
 */
export async function lastPairs(
  client: EtcdClient,
  span: Span,
  limit: number,
  revision: number,
  options?: CallOptions,
): Promise<readonly Pair[]> {
  let { from } = span;
  let missing = limit;
  let parts = [span];
  while (parts.length > 0) {
    const reads = parts.toReversed().map((part) => ({ ...part, limit: 1, keysOnly: true }));
    const { found } = await client.readAll(reads, revision, options);
    parts = [];
    for (const [
      index,
      {
        count,
        pairs: [first],
      },
    ] of found.entries()) {
      if (first === undefined) continue;
      from = first.key;
      // Reading a few values too many is cheaper than another round.
      if (count > missing + Math.max(digits, limit)) parts = cut({ from, to: (reads[index] as Span).to });
      if (count >= missing) break;
      missing -= count;
    }
  }
  return (await client.read({ from, to: span.to }, revision, options)).pairs.slice(-limit);
}

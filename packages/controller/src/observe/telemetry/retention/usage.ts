import type { LogSourceUsage } from '@shoal/common';
import { fitsSource } from '../search/line-filter.js';
import { type Segment, sourcesOnDisk } from '../segment.js';
import { parseSourceKey, sourceKey } from '../source-sizes.js';
import type { LogQuery } from '../storage.js';

/** What the sources of a query have in these segments. */
export function* usageIn(
  segments: Iterable<{ readonly segment: Readonly<Segment> }>,
  query: LogQuery,
): Generator<LogSourceUsage> {
  for (const { segment } of segments) {
    for (const [key, [bytes, lines, oldestAt]] of Object.entries(sourcesOnDisk(segment))) {
      const { service, source } = parseSourceKey(key);
      if (fitsSource(service, source, query)) yield { service, source, bytes, lines, oldestAt };
    }
  }
}

/** One entry for each source, the largest first. */
export function sumUsage(parts: Iterable<LogSourceUsage>): LogSourceUsage[] {
  const sums = new Map<string, LogSourceUsage>();
  for (const part of parts) {
    const key = sourceKey(part.service, part.source);
    const { bytes = 0, lines = 0, oldestAt = part.oldestAt } = sums.get(key) ?? {};
    sums.set(key, {
      ...part,
      bytes: bytes + part.bytes,
      lines: lines + part.lines,
      oldestAt: Math.min(oldestAt, part.oldestAt),
    });
  }
  return [...sums.values()].sort((a, b) => b.bytes - a.bytes);
}

import type { LogLine } from '@shoal/common';
import type { Test } from 'tap';
import type { Host } from '../machine/host.js';
import type { Cluster } from './cluster.js';

/** A log of a service. `print`: a shell command that prints all of it on the host, including rotated parts. */
export interface HostLog {
  readonly host: Host;
  readonly service: string;
  readonly source: string;
  readonly print: string;
}

type Counts = ReadonlyMap<string, number>;

/** Prints a unit's journal. */
export const journal = (unit: string): string => `journalctl --all --quiet --output cat --unit ${unit}`;

/** Prints the files that match a pattern, and those that they were rotated to. HAProxy's begin with zeros then. */
export const files = (pattern: string): string => `zcat -f ${pattern}* | tr -d '\\0'`;

function count(text: string): Counts {
  const counts = new Map<string, number>();
  for (const line of text.split('\n').map((one) => one.trim()))
    if (line !== '') counts.set(line, (counts.get(line) ?? 0) + 1);
  return counts;
}

/** The lines that `one` has more often than `other`. */
function surplus(one: Counts, other: Counts): Counts {
  const differences = [...one].map(([line, times]) => [line, times - (other.get(line) ?? 0)] as const);
  return new Map(differences.filter(([, times]) => times > 0));
}

/**
 * Asserts that each of these logs gets lines during `work`, that the controller stores all of them, and that it has no
 * line more often than the host.
 */
export async function assertLogsKept(
  t: Test,
  cluster: Cluster,
  logs: readonly HostLog[],
  work: () => Promise<unknown>,
): Promise<void> {
  const onHost = async ({ host, print }: HostLog) => count((await host.exec(print)).stdout);
  const stored = async ({ host, service, source }: HostLog) => {
    const filter = ['--node', host.name, '--service', service, '--source', source];
    const { stdout } = await cluster.shoal(['logs', ...filter, '--all', '--json']);
    const lines = stdout.split('\n').filter((line) => line !== '');
    return count(lines.map((line) => (JSON.parse(line) as LogLine).line).join('\n'));
  };
  const before = await Promise.all(logs.map(onHost));
  await work();
  for (const [index, log] of logs.entries()) {
    const name = `${log.service} ${log.source}`;
    const written = surplus(await onHost(log), before[index] ?? new Map());
    let kept: Counts = new Map();
    const isComplete = async () => {
      kept = await stored(log);
      return surplus(written, kept).size === 0;
    };
    // The assertions show the missing lines, which a timeout doesn't.
    await cluster.lab
      .waitFor(isComplete, { what: name, timeoutMs: 60_000, intervalMs: 2000 })
      .catch(() => {});
    t.ok(written.size > 0, `${name}: has new lines`);
    t.same([...surplus(written, kept).keys()], [], `${name}: none is lost`);
    t.same([...surplus(kept, await onHost(log)).keys()], [], `${name}: none is stored twice`);
    t.comment(`${name}: ${written.size} different lines`);
  }
}

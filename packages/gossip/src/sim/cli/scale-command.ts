import { spawn } from 'node:child_process';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { knownByAllMs } from '../invariants/deaths.js';
import { formatViolation } from '../invariants/violation.js';
import { playScale, type ScaleResult } from '../scale/scale.js';
import { quantiles, secondsOf } from './figures.js';
import type { Output } from './output.js';

/** What `simulate scale` was asked for. */
export interface ScaleRequest {
  readonly sizes: readonly number[];
  readonly minutes: number;
  readonly seed: number;
  /** Shares, not percent. */
  readonly churn: number;
  readonly loss: number;
  readonly partition: number;
  readonly json: boolean;
}

/** One row of the table. Times in ms. */
interface Row {
  readonly nodes: number;
  readonly crashes: number;
  readonly leaves: number;
  readonly joins: number;
  readonly violations: readonly string[];
  readonly suspected: number;
  readonly falselyDead: number;
  /** See `MistakeCounts`. */
  readonly cutOff: number;
  readonly carriedOver: number;
  /** Of each partition; null if it never healed. */
  readonly healedMs: readonly (number | null)[];
  /** Crashes that some node did not know of within the bound. They are not part of `last`. */
  readonly unknownCrashes: number;
  readonly convergedMs: number;
  /** Quantiles p50, p90, p99 and the greatest; empty if nobody crashed. */
  readonly first: readonly number[];
  readonly last: readonly number[];
  readonly bytesPerSecond: number;
  readonly packetsPerSecond: number;
  readonly virtualMs: number;
  readonly wallMs: number;
  readonly cpuMs: number;
  readonly eventsPerSecond: number;
  readonly peakRssBytes: number;
}

const SHARES = [0.5, 0.9, 0.99, 1];

const MAX_VIOLATIONS = 20;

const wholeSeconds = (ms: number): string => `${(ms / 1000).toFixed(0)} s`;

const mebibytes = (bytes: number): string => `${(bytes / 2 ** 20).toFixed(0)} MiB`;

const peakRssBytes = (): number => process.resourceUsage().maxRSS * 1024;

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/** Plays all sizes, each in a process of its own so that its memory is its own; true if all invariants held. */
export async function scaleCommand(request: ScaleRequest, output: Output): Promise<boolean> {
  const { sizes } = request;
  const [only] = sizes;
  const rows: Row[] = [];
  if (sizes.length === 1 && only !== undefined) rows.push(playOne(only, request, output));
  else for (const nodes of sizes) rows.push(await playInProcess(nodes, request));
  if (request.json) output.result(`${JSON.stringify(sizes.length === 1 ? rows[0] : rows, null, 2)}\n`);
  else output.result(formatRows(rows, request));
  return rows.every((row) => row.violations.length === 0);
}

function playOne(nodes: number, request: ScaleRequest, output: Output): Row {
  const { minutes, seed, churn, loss, partition } = request;
  const started = performance.now();
  const onMinute = (minute: number): void => {
    const cost = `CPU ${wholeSeconds(cpuMs())}, peak RSS ${mebibytes(peakRssBytes())}`;
    output.progress(
      `${nodes} nodes: minute ${minute} of ${minutes} after ${wholeSeconds(performance.now() - started)} (${cost})`,
    );
  };
  const result = playScale({ seed, nodes, minutes, churn, loss, partition, onMinute });
  return rowOf(result, performance.now() - started);
}

async function playInProcess(nodes: number, request: ScaleRequest): Promise<Row> {
  const { minutes, seed, churn, loss, partition } = request;
  const main = fileURLToPath(new URL('./main.js', import.meta.url));
  const flags = [
    '--nodes',
    nodes,
    '--minutes',
    minutes,
    '--seed',
    seed,
    '--churn',
    100 * churn,
    '--loss',
    100 * loss,
    '--partition',
    100 * partition,
  ];
  const args = [...process.execArgv, main, 'scale', '--json', ...flags.map(String)];
  const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  // It would play on for nobody.
  const end = (): void => void child.kill();
  process.once('exit', end);
  const printed = await text(child.stdout);
  process.off('exit', end);
  if (printed === '') throw new Error(`the simulation of ${nodes} nodes broke off`);
  return JSON.parse(printed) as Row;
}

function rowOf(result: ScaleResult, wallMs: number): Row {
  const { nodes, crashes, leaves, joins, violations, detections, mistakes } = result;
  const { packetsPerSecond, bytesPerSecond, virtualMs, events } = result;
  const told = violations.slice(0, MAX_VIOLATIONS).map(formatViolation);
  if (violations.length > MAX_VIOLATIONS) told.push(`and ${violations.length - MAX_VIOLATIONS} more`);
  return {
    ...{ nodes, crashes, leaves, joins, violations: told },
    ...{ suspected: mistakes.suspected, falselyDead: mistakes.dead },
    ...{ cutOff: mistakes.cutOff, carriedOver: mistakes.carriedOver, convergedMs: result.convergedMs },
    healedMs: result.partitions.map((partition) => partition.healedMs ?? null),
    unknownCrashes: detections.filter((detection) => detection.unawareNodes > 0).length,
    first: quantiles(
      detections.flatMap((detection) => detection.firstMs ?? []),
      SHARES,
    ),
    last: quantiles(
      detections.flatMap((detection) => knownByAllMs(detection) ?? []),
      SHARES,
    ),
    ...{ bytesPerSecond, packetsPerSecond, virtualMs, wallMs, eventsPerSecond: events / (wallMs / 1000) },
    cpuMs: cpuMs(),
    peakRssBytes: peakRssBytes(),
  };
}

function formatRows(rows: readonly Row[], request: ScaleRequest): string {
  const head = [
    ...[
      'NODES',
      'CRASHED',
      'LEFT',
      'JOINED',
      'FIRST KNOWS, s',
      'ALL KNOW, s',
      'WRONGLY SUSPECTED',
      'WRONGLY DEAD',
    ],
    ...['B/s', 'PACKETS/s', 'WALL', 'CPU', 'EVENTS/s', 'PEAK RSS', 'VIOLATIONS'],
  ];
  const cells = rows.map((row) => [
    ...[row.nodes, row.crashes, row.leaves, row.joins].map(String),
    ...[secondsOf(row.first), secondsOf(row.last), String(row.suspected), String(row.falselyDead)],
    ...[
      row.bytesPerSecond.toFixed(0),
      row.packetsPerSecond.toFixed(1),
      wholeSeconds(row.wallMs),
      wholeSeconds(row.cpuMs),
    ],
    ...[row.eventsPerSecond.toFixed(0), mebibytes(row.peakRssBytes)],
    String(row.violations.length),
  ]);
  const table = [head, ...cells];
  const widths = head.map((_, i) => Math.max(...table.map((line) => line[i]?.length ?? 0)));
  const lines = table.map((line) =>
    line
      .map((cell, i) => cell.padEnd(widths[i] ?? 0))
      .join('  ')
      .trimEnd(),
  );
  const { minutes, churn, loss, seed } = request;
  return [
    `${minutes} min of virtual time, churn ${100 * churn} % a minute, loss ${100 * loss} %, seed ${seed}; times are p50 / p90 / p99 / max, traffic is what one node sends`,
    ...['', ...lines, ''],
    ...rows.flatMap((row) => [...partitionLine(row), ...unknownLine(row), ...quietLine(row, request)]),
    ...rows.flatMap((row) => row.violations.map((violation) => `${row.nodes} nodes: ${violation}`)),
  ].join('\n');
}

function partitionLine({ nodes, healedMs, cutOff, carriedOver }: Row): string[] {
  if (healedMs.length === 0) return [];
  const times = healedMs.map((ms) => (ms === null ? 'never' : `${(ms / 1000).toFixed(1)} s`)).join(', ');
  const deaths = `${cutOff} running nodes were declared dead by the other side; after the partition, ${carriedOver} of them also counted as dead on their own side for a while`;
  return [`${nodes} nodes: partitions healed after: ${times}. ${deaths}`, ''];
}

function unknownLine({ nodes, unknownCrashes }: Row): string[] {
  if (unknownCrashes === 0) return [];
  return [
    `${nodes} nodes: ${unknownCrashes} crashes were not known to all in time; ALL KNOW leaves them out`,
    '',
  ];
}

/** Says so, and what to do, if no node crashed and there is nothing to tell of detection. */
function quietLine({ nodes, crashes }: Row, { minutes, churn }: ScaleRequest): string[] {
  if (crashes > 0) return [];
  const going = `${100 * churn} % of ${nodes} nodes a minute over ${minutes} min`;
  return [
    `${nodes} nodes: no node crashed (${going}), so no detection was measured; raise --churn or --minutes`,
    '',
  ];
}

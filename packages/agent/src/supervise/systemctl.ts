import { uptime } from 'node:os';
import { coded, usualStopMs } from '@shoal/common';
import { type CommandOptions, failureOf, isReal, type RunCommand } from '../host/command.js';
import { withShortTraces } from '../host/failure-excerpt.js';
import { StepError } from '../host/step-error.js';
import { hideUrlTokens } from '../host/url-tokens.js';
import { askUnit, systemdSocket, type WantedProperties } from './systemd-bus.js';

/** State of a systemd unit (`systemctl show`, org.freedesktop.systemd1(5)). */
export interface UnitState {
  /** False: systemd doesn't know this unit. */
  readonly found: boolean;
  /** `active`, `inactive`, `failed`, `activating`, `reloading`, ... */
  readonly active: string;
  readonly sub: string;
  /** `enabled`, `disabled`, `static`, `masked`, ... */
  readonly file: string;
  readonly needsDaemonReload: boolean;
  readonly canReload: boolean;
  readonly restarts: number;
  /** Milliseconds since the epoch; null if not active. */
  readonly activeSince: number | null;
  /** Null if there is none now or the unit isn't a service. */
  readonly mainPid: number | null;
}

/** What systemd knows of a unit without looking at its files. */
export type UnitActivity = Omit<UnitState, 'file' | 'needsDaemonReload'>;

const ofUnit = 'org.freedesktop.systemd1.Unit';
const activity = {
  [ofUnit]: ['LoadState', 'ActiveState', 'SubState', 'CanReload', 'ActiveEnterTimestampMonotonic'],
  'org.freedesktop.systemd1.Service': ['NRestarts', 'MainPID'],
} as const;
const properties = { ...activity, [ofUnit]: [...activity[ofUnit], 'UnitFileState', 'NeedDaemonReload'] };
const propertyList = Object.values(properties).flat().join(',');

/** Starting may take as long as the unit's own timeouts: 90 s by default. */
const changeTimeoutMs = 120_000;
const askTimeoutMs = 20_000;
/** How long to use only systemctl after the socket didn't answer, in milliseconds. */
const socketRestMs = 60_000;
let socketRestsUntil = 0;

/**
 * Queries the state of a unit: with systemd's socket if commands are real, otherwise or on failure with
 * systemctl. Throws a StepError on hosts without systemd.
 */
export function showUnit(run: RunCommand, unit: string): Promise<UnitState> {
  return ask(run, unit, properties);
}

/** Like `showUnit`, but systemd needn't search its directories, which is most of its work. */
export function showActivity(run: RunCommand, unit: string): Promise<UnitActivity> {
  return ask(run, unit, activity);
}

/** Whether systemd is stopping all units. In doubt, it is. */
export async function isShuttingDown(run: RunCommand): Promise<boolean> {
  const result = await run(['systemctl', 'is-system-running'], { timeoutMs: 2000 }).catch(() => undefined);
  return !['running', 'degraded', 'starting'].includes(result?.lines[0] ?? '');
}

async function ask(run: RunCommand, unit: string, wanted: WantedProperties): Promise<UnitState> {
  const state = isReal(run) ? await askSocket(unit, wanted) : undefined;
  return state ?? askSystemctl(run, unit);
}

async function askSocket(unit: string, wanted: WantedProperties): Promise<UnitState | undefined> {
  if (performance.now() < socketRestsUntil) return undefined;
  try {
    return parseUnit(await askUnit(unit, wanted, systemdSocket));
  } catch {
    socketRestsUntil = performance.now() + socketRestMs;
    return undefined;
  }
}

async function askSystemctl(run: RunCommand, unit: string): Promise<UnitState> {
  const result = await run(['systemctl', 'show', '--property', propertyList, '--', unit], {
    timeoutMs: askTimeoutMs,
  });
  if (result.missing) throw new StepError(coded('systemd-missing', {}));
  const failure = failureOf('systemctl show', result, askTimeoutMs);
  if (failure !== undefined)
    throw new StepError(coded('unit-state-unknown', { unit, detail: failure }), result.lines);
  return parseUnit(result.lines);
}

/** Parses `Name=value` lines from systemctl. */
function parseUnit(lines: readonly string[]): UnitState {
  const values = new Map(
    lines.map((line) => [line.slice(0, line.indexOf('=')), line.slice(line.indexOf('=') + 1)]),
  );
  const active = values.get('ActiveState') ?? 'inactive';
  const sinceMs = Number(values.get('ActiveEnterTimestampMonotonic') ?? 0) / 1000;
  return {
    found: values.get('LoadState') !== 'not-found',
    active,
    sub: values.get('SubState') ?? '',
    file: values.get('UnitFileState') ?? '',
    needsDaemonReload: values.get('NeedDaemonReload') === 'yes',
    canReload: values.get('CanReload') !== 'no',
    restarts: Number(values.get('NRestarts') ?? 0) || 0,
    activeSince:
      active === 'active' && sinceMs > 0 ? Math.round(Date.now() - uptime() * 1000 + sinceMs) : null,
    mainPid: Number(values.get('MainPID') ?? 0) || null,
  };
}

/** Runs `systemctl VERB UNIT`. If it fails, the error contains the last lines of the unit's journal. */
export async function changeUnit(
  run: RunCommand,
  verb: string,
  unit: string,
  options: Pick<CommandOptions, 'onLine' | 'onSpawn'> & { readonly stopTimeoutMs?: number } = {},
): Promise<void> {
  const { stopTimeoutMs = 0, ...listeners } = options;
  // A start also waits for a stop that is in progress.
  const timeoutMs = changeTimeoutMs + (stopTimeoutMs > usualStopMs ? stopTimeoutMs : 0);
  const result = await run(['systemctl', verb, '--', unit], { timeoutMs, ...listeners });
  const failure = failureOf(`systemctl ${verb} ${unit}`, result, timeoutMs);
  if (failure === undefined) return;
  throw new StepError(coded('command-failed', { detail: failure }), [
    ...result.lines,
    ...(await journalOf(run, unit, await invocationOf(run, unit))),
  ]);
}

/** A socket on which systemd listens for a service that it starts on the first connection. */
export interface SocketUnit {
  /** As printed by systemd: `0.0.0.0:8080`, `[::]:22`, `/run/x.sock`. */
  readonly listen: string;
  readonly unit: string;
  /** The units that it starts. */
  readonly activates: readonly string[];
}

/** The sockets on which systemd listens; none if it can't be queried. */
export async function socketUnits(run: RunCommand): Promise<readonly SocketUnit[]> {
  const command = ['systemctl', 'list-sockets', '--full', '--no-legend', '--no-pager', '--plain'];
  const result = await run(command, { timeoutMs: askTimeoutMs });
  return result.code === 0 ? parseSocketUnits(result.lines) : [];
}

/** Lines such as `[::]:22  ssh.socket  ssh.service`. */
export function parseSocketUnits(lines: readonly string[]): readonly SocketUnit[] {
  return lines.flatMap((line) => {
    const [, listen = '', unit = '', activates = ''] =
      /^(\S.*?)\s+(\S+\.socket)\s*(.*)$/.exec(line.trim()) ?? [];
    return unit === '' ? [] : [{ listen, unit, activates: activates.split(/[,\s]+/).filter(Boolean) }];
  });
}

/** The id of a unit's current or last run. Empty if it has none. */
export async function invocationOf(run: RunCommand, unit: string): Promise<string> {
  const command = ['systemctl', 'show', '--property=InvocationID', '--', unit];
  const { lines } = await run(command, { timeoutMs: askTimeoutMs });
  return lines.find((line) => line.startsWith('InvocationID='))?.split('=')[1] ?? '';
}

/**
 * The last lines of a unit's journal; none if it can't be read. They begin with the run `firstRun`, from `invocationOf`,
 * because earlier runs are those of another version. If that is empty, all runs count.
 */
export async function journalOf(run: RunCommand, unit: string, firstRun = ''): Promise<readonly string[]> {
  const selection = ['--unit', unit];
  if (firstRun === '') return lastJournalLines(run, selection);
  // A time would not do: with --since, --lines selects the first lines in systemd 252.
  const ids = ['--output', 'json', '--output-fields', 'INVOCATION_ID,_SYSTEMD_INVOCATION_ID'];
  const { lines } = await run(journalCommand(selection, mostEntries, ids), { timeoutMs: askTimeoutMs });
  const first = lines.findIndex((entry) => entry.includes(firstRun));
  return lastJournalLines(run, selection, first > 0 ? lines.length - first : mostEntries);
}

const mostEntries = 200;

function journalCommand(selection: readonly string[], entries: number, format: readonly string[]): string[] {
  return ['journalctl', ...selection, '--lines', `${entries}`, ...format, '--no-pager', '--quiet'];
}

/** The last lines that these arguments of journalctl select; none if the journal can't be read. */
export async function lastJournalLines(
  run: RunCommand,
  selection: readonly string[],
  entries: number = mostEntries,
): Promise<readonly string[]> {
  const command = journalCommand(selection, entries, ['--output', 'cat']);
  const result = await run(command, { timeoutMs: askTimeoutMs });
  return result.code === 0 ? withShortTraces(result.lines).slice(-15).map(hideUrlTokens) : [];
}

import { coded } from '@shoal/common';
import type { RunCommand } from '../host/command.js';
import { StepError } from '../host/step-error.js';
import { readHostOomKills } from '../observe/containers/container-cgroup.js';
import { containerOutput } from './container-output.js';
import { controlGroupOf, isOfUnit } from './control-group.js';
import { killedExits, lastExit, outOfMemory } from './last-exit.js';
import { readStopNote, stopNotesDirectory } from './memory/stop-notes.js';
import { memoryLimitOf, OomCounter, outOfMemoryText } from './out-of-memory.js';
import type { ProcessSpec, ProcessStatus, Supervisor, SupervisorListener } from './supervisor.js';
import {
  changeUnit,
  invocationOf,
  journalOf,
  showActivity,
  showUnit,
  type UnitActivity,
} from './systemctl.js';

type Exit = Pick<ProcessStatus, 'exit' | 'wasOutOfMemory'>;

/** How long a kill for memory stays a warning, milliseconds. The restarted process looks healthy until the next one. */
const memoryWarningMs = 600_000;

/** Runs services as systemd units, which outlive the agent. */
export class SystemdSupervisor implements Supervisor {
  readonly kind = 'systemd';
  readonly #run: RunCommand;
  readonly #listener: SupervisorListener;
  /** systemd's restart count when a unit was first queried; only later restarts are reported. */
  readonly #restartsBefore = new Map<string, number>();
  /** How a unit's process last ended unexpectedly, the restart count after that, and when it was noticed. */
  readonly #exits = new Map<string, { readonly restarts: number; readonly at: number; readonly end: Exit }>();
  /** By unit: the run that its last start, restart or reload left. Earlier output is from another version. */
  readonly #firstRuns = new Map<string, string>();
  readonly #oomKills: OomCounter;
  readonly #stopNote: (unit: string) => string | undefined;

  constructor(
    run: RunCommand,
    listener: SupervisorListener,
    oomKills = (): number => readHostOomKills('/proc'),
    stopNote = (unit: string): string | undefined => readStopNote(stopNotesDirectory, unit),
  ) {
    this.#stopNote = stopNote;
    this.#oomKills = new OomCounter(oomKills);
    this.#run = run;
    this.#listener = listener;
  }

  /** systemd supervises the units. One that somebody stopped stays stopped until a change requires it. */
  async resume(): Promise<void> {}

  async start(spec: ProcessSpec): Promise<void> {
    // `start` would join an automatic restart, which may be waiting or still use the former unit.
    const isDown = spec.container !== undefined && (await this.status(spec)).state !== 'running';
    await this.#change(isDown ? 'restart' : 'start', spec);
  }

  async reload(spec: ProcessSpec): Promise<void> {
    await this.#change('reload-or-restart', spec);
  }

  async restart(spec: ProcessSpec): Promise<void> {
    await this.#change('restart', spec);
  }

  async stop(spec: ProcessSpec): Promise<void> {
    const state = await showActivity(this.#run, unitOf(spec));
    if (state.found && state.active !== 'inactive') await this.#change('stop', spec);
    // A container that had to be killed would leave a failed unit, and with it a "degraded" host.
    if (spec.container !== undefined)
      await this.#run(['systemctl', 'reset-failed', '--', unitOf(spec)], { timeoutMs: 60_000 });
  }

  async status(spec: ProcessSpec): Promise<ProcessStatus> {
    const { unit } = spec;
    // A service can consist of files alone.
    if (unit === undefined) return { state: 'stopped', detail: '', startedAt: null, pid: null, restarts: 0 };
    const state = await showActivity(this.#run, unit);
    const before = this.#restartsBefore.get(unit) ?? state.restarts;
    this.#restartsBefore.set(unit, before);
    const hasOomKills = this.#oomKills.hasRisen(performance.now());
    // systemd only counts a restart after its delay.
    const restarts = state.restarts + Number(state.sub === 'auto-restart');
    const exit = restarts > before ? await this.#exitOf(unit, restarts, hasOomKills) : {};
    return {
      state: stateName(state),
      isStopping: state.active === 'deactivating',
      detail: state.found ? `${state.active} (${state.sub})` : `unit ${unit} doesn't exist`,
      startedAt: state.activeSince,
      pid: state.mainPid,
      canReload: state.canReload,
      restarts: Math.max(0, state.restarts - before),
      ...exit,
      ...(unit.endsWith('.timer') && (await this.#failedJob(unit))),
    };
  }

  /** A timer stays active whatever becomes of its job. */
  async #failedJob(timer: string): Promise<Pick<ProcessStatus, 'warning'>> {
    const job = timer.replace(/timer$/, 'service');
    const { active } = await showActivity(this.#run, job);
    return active === 'failed' ? { warning: `the last run of ${job} failed` } : {};
  }

  /** Asks the journal once for each restart. */
  async #exitOf(
    unit: string,
    restarts: number,
    hasOomKills: boolean,
  ): Promise<Exit & Pick<ProcessStatus, 'warning'>> {
    let known = this.#exits.get(unit);
    if (known?.restarts !== restarts) {
      known = { restarts, at: performance.now(), end: await this.#readExit(unit, hasOomKills) };
      this.#exits.set(unit, known);
    }
    const { end, at } = known;
    const isWarning = end.wasOutOfMemory && performance.now() - at < memoryWarningMs;
    return isWarning ? { ...end, warning: `it was killed: ${end.exit}` } : end;
  }

  async #readExit(unit: string, hasOomKills: boolean): Promise<Exit> {
    const exit = await lastExit(this.#run, unit);
    if (exit === undefined) return {};
    const note = killedExits.includes(exit) ? this.#stopNote(unit) : undefined;
    if (note !== undefined) return { exit: note, wasOutOfMemory: true };
    const isCertain = exit === outOfMemory;
    if (!isCertain && !(hasOomKills && killedExits.includes(exit))) return { exit };
    const limit = await memoryLimitOf(this.#run, unit);
    return { exit: outOfMemoryText(unit, limit, isCertain), wasOutOfMemory: true };
  }

  async owns(spec: ProcessSpec, pid: number): Promise<boolean> {
    const { unit } = spec;
    if (unit === undefined) return false;
    const group = await controlGroupOf(pid);
    if (isOfUnit(group, unit)) return true;
    // The unit may have been given by an alias.
    const { mainPid } = await showActivity(this.#run, unit);
    return mainPid !== null && group !== '' && group === (await controlGroupOf(mainPid));
  }

  async lastOutput(spec: ProcessSpec): Promise<readonly string[]> {
    if (spec.container !== undefined) return containerOutput(this.#run, spec.service);
    return spec.unit === undefined ? [] : journalOf(this.#run, spec.unit, this.#firstRuns.get(spec.unit));
  }

  async close(): Promise<void> {}

  async #change(verb: string, spec: ProcessSpec): Promise<void> {
    const unit = unitOf(spec);
    const { needsDaemonReload, active } = await showUnit(this.#run, unit);
    if (needsDaemonReload) await reloadUnits(this.#run);
    // The start limit also refuses starts on request. After a stop, the failure stays visible.
    if (active === 'failed' && verb !== 'stop')
      await this.#run(['systemctl', 'reset-failed', '--', unit], { timeoutMs: 60_000 });
    if (verb !== 'reload-or-restart') this.#exits.delete(unit);
    await changeUnit(this.#run, verb, unit, { stopTimeoutMs: spec.stopTimeoutMs });
    if (verb !== 'stop') this.#firstRuns.set(unit, await invocationOf(this.#run, unit));
    this.#listener.processChanged(spec.service);
  }
}

/** Makes systemd read changed unit files. */
export async function reloadUnits(run: RunCommand): Promise<void> {
  await run(['systemctl', 'daemon-reload'], { timeoutMs: 60_000 });
}

function unitOf(spec: ProcessSpec): string {
  if (spec.unit !== undefined) return spec.unit;
  throw new StepError(coded('unit-undefined', { service: spec.service }));
}

function stateName(state: UnitActivity): ProcessStatus['state'] {
  if (state.active === 'active' || state.active === 'reloading') return 'running';
  if (state.active === 'activating') return 'starting';
  return state.active === 'failed' ? 'failed' : 'stopped';
}

import { appendFileSync } from 'node:fs';
import { basename } from 'node:path';
import { listIfExists } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import { runCommand, wrapping } from '../../host/command.js';
import { ProcessSupervisor } from '../../supervise/process-supervisor.js';
import type { ProcessSpec } from '../../supervise/supervisor.js';
import { convergePaths } from '../context/paths.js';
import type { Converger } from '../converger.js';
import { createConverger } from '../create-converger.js';
import type { ConvergerOptions } from '../options.js';

type Note = (service: string, action: string) => void;

/** Gets a line of JSON for each action: `[test, service, action]`. */
const recording = process.env['SHOAL_TEST_ACTIONS'];
/** A command doesn't name its service, but a line of its output becomes an event that does. */
const marker = 'recorded: ';
/** Of the convergers that run, by data directory. */
const notes = new Map<string, Note>();
/** A change that hasn't ended by then waits for something, such as the end of its gate. In milliseconds. */
const lastActionsMs = 5000;

for (const verb of recording ? (['start', 'stop', 'restart', 'reload'] as const) : []) {
  const act = ProcessSupervisor.prototype[verb];
  ProcessSupervisor.prototype[verb] = function (spec: ProcessSpec): Promise<void> {
    for (const [dataDir, note] of notes)
      if (spec.directory.startsWith(`${dataDir}/`)) note(spec.service, verb);
    return act.call(this, spec);
  };
}

/** Like `createConverger`. If SHOAL_TEST_ACTIONS names a file, what it does to each service is appended there. */
export function createRecordedConverger(test: string | undefined, options: ConvergerOptions): Converger {
  if (recording === undefined || test === undefined) return createConverger(options);
  const { dataDir, listener, run = runCommand } = options;
  const note: Note = (service, action) => {
    if (service !== '' && notes.get(dataDir) === note)
      appendFileSync(recording, `${JSON.stringify([test, service, action])}\n`);
  };
  notes.set(dataDir, note);
  let drained: readonly string[] = [];
  const converger = createConverger({
    ...options,
    run: wrapping(run, (command, more) => {
      // A file's validation is repeated if the last one was a while ago.
      if (more.onSpawn && !command.join().includes('.shoal-staged.'))
        more.onLine?.(marker + basename(command[0] ?? ''));
      return run(command, more);
    }),
    listener: {
      ...listener,
      reportChanged: () => {
        const now = converger.draining();
        for (const service of now) if (!drained.includes(service)) note(service, 'drain');
        for (const service of drained) if (!now.includes(service)) note(service, 'undrain');
        drained = now;
        listener.reportChanged();
      },
      stepEvent: (event) => {
        const { service = '', step, kind = '', text = '' } = event;
        if (text.startsWith(marker)) return note(service, `${step}(${text.slice(marker.length)})`);
        if (['done', 'failed', 'undone'].includes(kind)) note(service, `${step}:${kind}`);
        listener.stepEvent(event);
      },
    },
  });
  // What an agent still does while it stops depends on the moment.
  const stop = converger.stop.bind(converger);
  converger.stop = () => {
    if (notes.get(dataDir) === note) notes.delete(dataDir);
    return stop();
  };
  return converger;
}

/** A test can end in the middle of a change. This lets the change go on, so that the recording doesn't depend on the moment. */
export async function recordLastActions(converger: Converger, dataDir: string): Promise<void> {
  const deadline = performance.now() + lastActionsMs;
  const isAtRest = async (): Promise<boolean> =>
    (await listIfExists(convergePaths(dataDir).workers)).length === 0 &&
    ['IDLE', 'FAILED'].includes(String(converger.report().state));
  await until('the last actions', () => !notes.has(dataDir) || performance.now() > deadline || isAtRest());
}

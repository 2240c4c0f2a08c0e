import { basename } from 'node:path';
import {
  parseRows,
  type Redactor,
  type ReportValues,
  redactTexts,
  reportLimits,
  ShoalError,
} from '@shoal/common';
import { failureOf, type RunCommand } from '../../host/command.js';
import type { RenderedReport } from '../model/rendered.js';
import type { ServiceInForce } from '../model/state.js';

export interface ServiceReportsOptions {
  readonly run: RunCommand;
  readonly services: () => readonly Pick<ServiceInForce, 'name' | 'reports'>[];
  readonly redactor: () => Redactor;
  /** Ends running commands. */
  readonly stopping: AbortSignal;
}

/** Runs the commands of the services' reports. */
export class ServiceReports {
  readonly #options: ServiceReportsOptions;
  readonly #running = new Map<string, Promise<readonly ReportValues[]>>();

  constructor(options: ServiceReportsOptions) {
    this.#options = options;
  }

  /** Calls share a run that is in progress, so that many viewers can't overload the host. */
  async make(service: string, name: string): Promise<readonly ReportValues[]> {
    const inForce = this.#options.services().find((one) => one.name === service);
    const report = inForce?.reports?.find((one) => one.name === name);
    if (report === undefined) {
      const cause = inForce === undefined ? `doesn't run ${service}` : `runs ${service} without this report`;
      throw new ShoalError('report-failed', `the node ${cause}`);
    }
    const key = `${service}/${name}`;
    const running = this.#running.get(key) ?? this.#run(report).finally(() => this.#running.delete(key));
    this.#running.set(key, running);
    return running;
  }

  async #run({ command, timeoutMs }: RenderedReport): Promise<readonly ReportValues[]> {
    const { run, redactor, stopping } = this.#options;
    const tooLarge = new AbortController();
    const chunks: Buffer[] = [];
    let bytes = 0;
    const onOutput = (chunk: Buffer): void => {
      bytes += chunk.length;
      if (bytes > reportLimits.bytes) tooLarge.abort();
      else chunks.push(chunk);
    };
    const signal = AbortSignal.any([stopping, tooLarge.signal]);
    const result = await run(command, { timeoutMs, signal, onOutput, redactor });
    const program = basename(command[0] ?? '');
    const failed = (text: string): ShoalError =>
      new ShoalError('report-failed', redactTexts(text, redactor()).slice(0, 500));
    if (tooLarge.signal.aborted)
      throw failed(`${program} printed more than ${reportLimits.bytes / 2 ** 20} MiB`);
    const rows = parseRows(Buffer.concat(chunks).toString());
    // Commands exit with 1 if a row has a problem.
    if (!('fault' in rows) && (result.code === 0 || result.code === 1)) return redactTexts(rows, redactor());
    const failure = failureOf(program, result, timeoutMs);
    if (failure === undefined)
      throw failed(`${program} made no report: ${'fault' in rows ? rows.fault : ''}`);
    throw failed((result.code === null ? undefined : result.lines.at(-1)) ?? failure);
  }
}

import { type ServiceCommand, ShoalError } from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import type { Attempts } from '../attempt/attempts.js';
import type { HostAccess } from '../context/host-access.js';
import type { Outcome } from '../model/outcome.js';
import { isStopped } from '../model/state.js';
import type { Workers } from '../workers/workers.js';

export interface ServiceCommandsOptions {
  readonly host: HostAccess;
  readonly workers: Workers;
  readonly attempts: Attempts;
}

/** Restarts, reloads, stops and starts services for operators. Each is an attempt, so it is drained and gated. */
export class ServiceCommands {
  readonly #options: ServiceCommandsOptions;

  constructor(options: ServiceCommandsOptions) {
    this.#options = options;
  }

  /** Why the command would change nothing; undefined if it would. */
  async needless(name: string, command: ServiceCommand): Promise<string | undefined> {
    const { state, supervisor } = this.#options.host;
    const service = state.current.services.find((one) => one.name === name);
    if (service === undefined) return `it doesn't run ${name}`;
    if (!service.supervised) return `${name} has no process`;
    if (isStopped(name, state.current)) return command === 'start' ? undefined : `${name} stays stopped`;
    const isUp = command === 'start' && (await supervisor.status(service.process)).state === 'running';
    return isUp ? `${name} is running` : undefined;
  }

  /**
   * Runs after the service's earlier changes. `helpers`: see `AttemptBegin.asked`. Throws StepError, or ShoalError if
   * it is interrupted.
   */
  async run(service: string, command: ServiceCommand, helpers?: readonly string[]): Promise<void> {
    const outcome = await this.#options.workers
      .of(service)
      .run((superseded) => this.#attempt(service, command, superseded, helpers));
    if (outcome?.kind === 'done') return;
    if (outcome?.kind !== 'failed')
      throw new ShoalError('service-request-failed', `the ${command} was interrupted`);
    const { step, message, output } = outcome.failure;
    const release = this.#options.host.state.current.unstarted?.find((one) => one.service === service);
    const advice =
      release && command === 'start'
        ? `. Revision ${release.revision} changed ${service} while it was stopped. To undo that: shoal undo ${service}`
        : '';
    throw new StepError(`${step}: ${message}${advice}`, output === '' ? [] : output.split('\n'));
  }

  async #attempt(
    service: string,
    command: ServiceCommand,
    superseded: AbortSignal,
    helpers?: readonly string[],
  ): Promise<Outcome> {
    const { host, attempts } = this.#options;
    const { manifest, running } = host.state.current;
    if (manifest === null || running === null)
      throw new ShoalError(
        'service-request-failed',
        'the agent has lost a file, and must apply the configuration again first',
      );
    const asked =
      command === 'restart' || command === 'reload'
        ? { asked: { service, command, ...(helpers && { helpers }) } }
        : { trigger: command, wasStopped: isStopped(service, host.state.current) };
    const drifted = { [service]: [] };
    return attempts.begin(
      { purpose: 'repair', service, ...running, manifest, drifted, ...asked },
      superseded,
    );
  }
}

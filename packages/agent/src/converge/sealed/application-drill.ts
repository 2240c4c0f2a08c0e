import { mkdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  actionTimeoutMs,
  counted,
  type DrillRequest__Output,
  drillAction,
  gateRules,
  messageOf,
  type Redactor,
  type SealedResult__Output,
} from '@shoal/common';
import type { HostAccess } from '../context/host-access.js';
import type { TemplateFacts } from '../model/facts.js';
import type { ServiceInForce } from '../model/state.js';
import { isAnswered, type Rehearsed } from '../rehearsal/compare.js';
import { stagesOf } from '../rehearsal/origins.js';
import { PageLoader } from '../rehearsal/page-loader.js';
import { NotTried } from './not-tried.js';
import { problemInCopy } from './rehearse-copy.js';
import { SealedCopy } from './sealed-copy.js';
import { healthRequest, portOf } from './served-port.js';

export interface ApplicationDrillsOptions {
  readonly host: Pick<HostAccess, 'run' | 'clock' | 'state' | 'paths'>;
  readonly facts: () => TemplateFacts;
  readonly redactor: () => Redactor;
  readonly stopping: AbortSignal;
}

/** It only gets the processor time that production leaves over. */
const slowerStart = 5;

/** Starts applications on their restored data, and compares their answers with those of the real ones. */
export class ApplicationDrills {
  readonly #options: ApplicationDrillsOptions;

  constructor(options: ApplicationDrillsOptions) {
    this.#options = options;
  }

  /** Never rejects. */
  async run(request: DrillRequest__Output): Promise<SealedResult__Output> {
    const restored = join(this.#options.host.paths.restored, request.service);
    try {
      return await this.#run(request, restored);
    } catch (thrown) {
      return { outcome: 'not-tried', text: messageOf(thrown), output: '' };
    } finally {
      await rm(restored, { recursive: true, force: true }).catch(() => {});
    }
  }

  async #run(request: DrillRequest__Output, restored: string): Promise<SealedResult__Output> {
    const { host, redactor, stopping: signal } = this.#options;
    const { services, manifest } = host.state.current;
    const service = services.find(({ name }) => name === request.service);
    const definition = manifest?.services.find(({ name }) => name === request.service);
    if (service?.process.unit === undefined || definition === undefined)
      throw new NotTried("its node doesn't run it under systemd");
    const requests = await this.#askReal(service, request);
    const [first] = requests;
    if (first === undefined) throw new NotTried('it serves none of the rehearsed requests');
    await this.#restoreFiles(service, restored);
    const unit = await readFile(`/etc/systemd/system/${service.process.unit}`, 'utf8');
    const options = { host, redactor, signal, restored, yields: true };
    const parts = { service: definition, units: [unit], databases: request.copies };
    return SealedCopy.use({ ...options, ...parts }, async (copy) => {
      const deadlineMs = slowerStart * (service.health?.deadlineMs ?? 60_000);
      const program = await copy.start({ unit, serves: { port: portOf(first.question.origin), deadlineMs } });
      // A page may be newer than the backup, so only errors count.
      const rehearsal = { requests, excluded: request.rehearsal?.excluded, rules: gateRules({}) };
      const problem = await problemInCopy(program, { ...rehearsal, clock: host.clock, signal });
      if (problem === undefined)
        return { outcome: 'passed', text: `served ${counted(requests.length, 'request')}`, output: '' };
      if (await program.reachedOut()) throw new NotTried('it needs something outside of the copy');
      return { outcome: 'failed', text: problem, output: await program.output() };
    });
  }

  /** The requests that the real application serves now. */
  async #askReal(
    { origins = [], health }: ServiceInForce,
    { rehearsal }: DrillRequest__Output,
  ): Promise<Rehearsed[]> {
    const { address, listenAddress = address } = this.#options.facts().node;
    const [stage] = stagesOf(origins, origins, rehearsal?.backendPorts ?? [], listenAddress);
    if (stage === undefined) return [];
    const loader = new PageLoader(rehearsal?.excluded);
    const requests: Rehearsed[] = [];
    for (const path of [...(rehearsal?.paths ?? []), ...healthRequest(health, stage.after)]) {
      const { question, reply } = await loader.explore({ ...path, origin: stage.after });
      if (isAnswered(reply) && reply.grpc === undefined)
        requests.push({ question, before: reply, isPending: false });
    }
    return requests;
  }

  async #restoreFiles({ actions }: ServiceInForce, restored: string): Promise<void> {
    const { host, stopping: signal } = this.#options;
    const drill = actions?.find(({ name }) => name === drillAction);
    if (drill === undefined) return;
    await mkdir(host.paths.restored, { recursive: true, mode: 0o700 });
    const { code, lines } = await host.run([...drill.command, restored], {
      timeoutMs: actionTimeoutMs(drill),
      signal,
    });
    // Its own drill reports that.
    if (code !== 0 && code !== 69) throw new NotTried(`its files weren't restored: ${lines.at(-1)}`);
  }
}

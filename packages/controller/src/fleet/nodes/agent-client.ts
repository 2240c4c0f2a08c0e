import {
  type ActionRequest,
  type ActionResult__Output,
  type AddressRequest,
  type AddressResult__Output,
  type AnswersRequest,
  type AnswersResult__Output,
  type CheckRequest,
  type FoundProgram,
  type Hello__Output,
  type LeftoverView,
  type MemberView,
  notProbed,
  type PoolResult__Output,
  type ProbeView,
  parseRows,
  probeOutcome,
  probeTimeoutMs,
  type ReportValues,
  type ServiceFileView,
  ShoalError,
  type StepDifference__Output,
  type StepFailure__Output,
} from '@shoal/common';
import { parseMembers } from './members-result.js';
import type { PendingRequests } from './pending-requests.js';

/** What an agent understands, according to its hello. Older agents lack some. */
export type Capability = {
  [K in keyof Hello__Output]-?: true extends Hello__Output[K] ? K : never;
}[keyof Hello__Output];

/** Time limit for the members of a node, ms. */
const membersTimeoutMs = 10_000;
/** Time limit for a copy of the controller's state, ms. */
const stateCopyTimeoutMs = 10_000;
/** Time limit for reading the programs of a node, ms. */
const programsTimeoutMs = 90_000;
/** Time limit for rendering the files of a service, ms. */
const filesTimeoutMs = 25_000;
/** Time limits for listing and for deleting what a service left, ms. */
const [leftoversTimeoutMs, purgeTimeoutMs] = [60_000, 600_000];
/** Time limit for a step in changing an address, ms. */
const addressTimeoutMs = 10_000;
/** Time limit for the backends in a pool, ms. */
const poolTimeoutMs = 2500;
/** Time limit for a repair, ms; packages may have to be installed. */
const repairTimeoutMs = 600_000;

/** What the controller can ask a connected agent. All throw ShoalError `deadline_exceeded` and `unavailable`. */
export class AgentClient {
  readonly #node: string;
  readonly #capabilities: ReadonlySet<Capability>;
  readonly #pending: PendingRequests;

  constructor(node: string, capabilities: ReadonlySet<Capability>, pending: PendingRequests) {
    this.#node = node;
    this.#capabilities = capabilities;
    this.#pending = pending;
  }

  /** Returns the copy in the node's last checkpoint; empty if it has none. */
  async stateCopy(): Promise<Buffer> {
    const { copy } = await this.#pending.request('stateCopy', stateCopyTimeoutMs, (id) => ({
      stateCopy: { id },
    }));
    return copy;
  }

  /** Returns whether the node reaches a new host. With an older agent, that is unknown. */
  async probe(address: string): Promise<ProbeView> {
    if (!this.#capabilities.has('probes')) return notProbed;
    const { tcp, udp } = await this.#pending.request('probeResult', 2 * probeTimeoutMs, (id) => ({
      probe: { id, address },
    }));
    return { tcp: probeOutcome(tcp), udp: probeOutcome(udp) };
  }

  /**
   * Returns what applying the manifest would change on the node.
   * @throws ShoalError `step_failed`
   */
  async check(
    request: Pick<CheckRequest, 'manifest' | 'secrets' | 'supply' | 'fetchAhead'>,
    timeoutMs: number,
  ): Promise<readonly StepDifference__Output[]> {
    const check = await this.#pending.request('checkResult', timeoutMs, (id) => ({
      check: { id, ...request },
    }));
    if (check.error !== '') throw new ShoalError('node-check-failed', check.error);
    return check.differences;
  }

  /**
   * Repairs drift on the node, of one service or (default) of all. Returns the repaired steps.
   * @throws ShoalError `failed_precondition` if it couldn't start, `step_failed`
   */
  async repair(
    service = '',
    timeoutMs: number = repairTimeoutMs,
  ): Promise<readonly { readonly service: string; readonly step: string }[]> {
    const repair = await this.#pending.request('repairResult', timeoutMs, (id) => ({
      repair: { id, service },
    }));
    if (repair.error !== '') throw new ShoalError('node-repair-refused', repair.error);
    if (repair.failure !== null) throw repairFailed(this.#node, repair.failure);
    return repair.repaired;
  }

  /** Returns the gossip members as the node sees them. */
  async members(timeoutMs: number = membersTimeoutMs): Promise<readonly MemberView[]> {
    const answer = await this.#pending.request('membersResult', timeoutMs, (id) => ({ members: { id } }));
    return parseMembers(answer.membersJson, this.#node);
  }

  /**
   * Returns the running programs that can be adopted, with their configuration.
   * @throws ShoalError `failed_precondition`
   */
  async findPrograms(): Promise<readonly FoundProgram[]> {
    if (!this.#capabilities.has('adopts')) {
      throw new ShoalError(
        'adoption-agent-too-old',
        `The agent on ${this.#node} is too old to adopt programs`,
        { hint: 'Upgrade it first: shoal upgrade' },
      );
    }
    const found = await this.#pending.request('programsResult', programsTimeoutMs, (id) => ({
      findPrograms: id,
    }));
    if (found.error === '') return JSON.parse(found.programsJson) as FoundProgram[];
    throw new ShoalError('adoption-impossible', `Can't adopt programs on ${this.#node}: ${found.error}`);
  }

  /**
   * Returns the rows of a service's report.
   * @throws ShoalError `step_failed`
   */
  async serviceReport(service: string, report: string, timeoutMs: number): Promise<readonly ReportValues[]> {
    if (!this.#capabilities.has('makesReports'))
      throw new ShoalError('report-failed', 'its agent is too old for reports; upgrade it: shoal upgrade');
    const rows = await this.#pending.request('serviceReportResult', timeoutMs, (id) => ({
      serviceReport: { id, service, report },
    }));
    if (rows.error !== '') throw new ShoalError('report-failed', rows.error);
    const parsed = parseRows(rows.rowsJson);
    if ('fault' in parsed) throw new ShoalError('report-failed', `the agent sent no report: ${parsed.fault}`);
    return parsed;
  }

  /** Runs an action of a service, and returns how it ended. */
  action(request: ActionRequest, timeoutMs: number): Promise<ActionResult__Output> {
    this.#require('runsApplications');
    if (request.taskArguments?.length || request.taskOutput) this.#require('streamsTasks');
    return this.#pending.request('actionResult', timeoutMs, (id) => ({ action: { ...request, id } }));
  }

  /**
   * Returns the files of a service.
   * @throws ShoalError `failed_precondition`
   */
  async serviceFiles(service: string): Promise<readonly ServiceFileView[]> {
    this.#require('runsApplications');
    const { filesJson, error } = await this.#pending.request('serviceFilesResult', filesTimeoutMs, (id) => ({
      serviceFiles: { id, service },
    }));
    if (error === '') return JSON.parse(filesJson) as ServiceFileView[];
    throw new ShoalError('service-request-failed', `Can't show the files on ${this.#node}: ${error}`);
  }

  /**
   * Returns what a removed service left.
   * @throws ShoalError `failed_precondition`
   */
  async leftovers(service: string): Promise<readonly LeftoverView[]> {
    return JSON.parse(await this.#leftovers(service, [], leftoversTimeoutMs)) as LeftoverView[];
  }

  /** Deletes these of the `leftovers`, and throws like that. */
  async purge(service: string, names: readonly string[]): Promise<void> {
    await this.#leftovers(service, [...names], purgeTimeoutMs);
  }

  async #leftovers(service: string, purge: string[], timeoutMs: number): Promise<string> {
    this.#require('runsApplications');
    const { leftoversJson, error } = await this.#pending.request('leftoversResult', timeoutMs, (id) => ({
      leftovers: { id, service, purge },
    }));
    if (error === '') return leftoversJson;
    throw new ShoalError('service-request-failed', `Can't purge ${service} on ${this.#node}: ${error}`);
  }

  #require(capability: Capability): void {
    if (this.#capabilities.has(capability)) return;
    throw new ShoalError('application-agent-too-old', `The agent on ${this.#node} is too old for this`, {
      hint: 'Upgrade it first: shoal upgrade',
    });
  }

  /** Runs a step in changing a node's address. */
  address(request: AddressRequest): Promise<Omit<AddressResult__Output, 'id'>> {
    return this.#pending.request('addressResult', addressTimeoutMs, (id) => ({
      address: { ...request, id },
    }));
  }

  /** Returns which of these hosts the node's load balancers use for a service. */
  pool(service: string, hosts: string[]): Promise<PoolResult__Output> {
    return this.#pending.request('poolResult', poolTimeoutMs, (id) => ({ pool: { id, service, hosts } }));
  }

  /** Returns how a service has answered lately. */
  answers(request: AnswersRequest, timeoutMs: number): Promise<AnswersResult__Output> {
    return this.#pending.request('answersResult', timeoutMs, (id) => ({ answers: { ...request, id } }));
  }
}

function repairFailed(node: string, failure: StepFailure__Output): ShoalError {
  const { service, step, message, output, undone } = failure;
  const said = output === '' ? '' : `\n${output}`;
  const after = undone ? 'its changes were undone' : 'not all of its changes could be undone';
  return new ShoalError('node-repair-failed', `${node}: ${service}/${step}: ${message}; ${after}${said}`);
}

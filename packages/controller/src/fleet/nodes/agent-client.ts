import {
  agentRequests,
  type FoundProgram,
  type LeftoverView,
  type MemberView,
  notProbed,
  type ProbeView,
  parseRows,
  probeOutcome,
  type ReceivedResponse,
  type ReportValues,
  type RequestBody,
  type RequestName,
  rollbackFailureWords,
  type ServiceFileView,
  ShoalError,
  type StepDifference__Output,
  type StepFailure__Output,
  type TimeoutArgument,
  upgradeNeeded,
} from '@shoal/common';
import { parseMembers } from './members-result.js';
import type { PendingRequests } from './pending-requests.js';
import { failureView } from './report.js';
import { versionError } from './version-error.js';

/** Time limit for deleting what a service left, ms. */
const purgeTimeoutMs = 600_000;

/** Sends requests to a connected agent. All reject with ShoalError `deadline_exceeded` and `unavailable`. */
export class AgentClient {
  readonly #node: string;
  readonly #agentVersion: () => string;
  readonly #pending: PendingRequests;

  constructor(node: string, agentVersion: () => string, pending: PendingRequests) {
    this.#node = node;
    this.#agentVersion = agentVersion;
    this.#pending = pending;
  }

  /** Sends one of `agentRequests`. Rejects with `versionError`, unless its row has `anyRelease`. */
  async request<N extends RequestName>(
    name: N,
    body: RequestBody<N>,
    ...timeout: TimeoutArgument<N>
  ): Promise<ReceivedResponse<N>> {
    if (!agentRequests[name].anyRelease) this.checkVersion();
    return this.#pending.send(name, body, ...timeout);
  }

  /** @throws ShoalError `failed_precondition` if the agent runs another release */
  checkVersion(): void {
    const error = versionError(this.#node, this.#agentVersion());
    if (error !== undefined) throw error;
  }

  /** Returns whether the node reaches a new host. With an agent of another release, that is unknown. */
  async probe(address: string): Promise<ProbeView> {
    if (upgradeNeeded(this.#agentVersion())) return notProbed;
    const { tcp, udp } = await this.request('probe', { address });
    return { tcp: probeOutcome(tcp), udp: probeOutcome(udp) };
  }

  /**
   * Returns what applying the manifest would change on the node.
   * @throws ShoalError `step_failed`
   */
  async check(request: RequestBody<'check'>): Promise<readonly StepDifference__Output[]> {
    const check = await this.request('check', request);
    if (check.error !== '') throw new ShoalError('node-check-failed', check.error);
    return check.differences;
  }

  /**
   * Repairs drift on the node, of one service or (default) of all. Returns the repaired steps.
   * @throws ShoalError `failed_precondition` if it couldn't start, `step_failed`
   */
  async repair(service = ''): Promise<readonly { readonly service: string; readonly step: string }[]> {
    const repair = await this.request('repair', { service });
    if (repair.error !== '') throw new ShoalError('node-repair-refused', repair.error);
    if (repair.failure !== null) throw repairFailed(this.#node, repair.failure);
    return repair.repaired;
  }

  /** Returns the gossip members as the node sees them. */
  async members(timeoutMs?: number): Promise<readonly MemberView[]> {
    const response = await this.request('members', {}, timeoutMs);
    return parseMembers(response.membersJson, this.#node);
  }

  /**
   * Returns the running programs that can be adopted, with their configuration.
   * @throws ShoalError `failed_precondition`
   */
  async findPrograms(): Promise<readonly FoundProgram[]> {
    const found = await this.request('findPrograms', {});
    if (found.error === '') return JSON.parse(found.programsJson) as FoundProgram[];
    throw new ShoalError('adoption-impossible', `Can't adopt programs on ${this.#node}: ${found.error}`);
  }

  /**
   * Returns the rows of a service's report.
   * @throws ShoalError `step_failed`
   */
  async serviceReport(service: string, report: string, timeoutMs: number): Promise<readonly ReportValues[]> {
    const rows = await this.request('serviceReport', { service, report }, timeoutMs);
    if (rows.error !== '') throw new ShoalError('report-failed', rows.error);
    const parsed = parseRows(rows.rowsJson);
    if ('fault' in parsed) throw new ShoalError('report-failed', `the agent sent no report: ${parsed.fault}`);
    return parsed;
  }

  /** Runs an action of a service, and returns how it ended. */
  action(request: RequestBody<'action'>, timeoutMs: number): Promise<ReceivedResponse<'action'>> {
    return this.request('action', request, timeoutMs);
  }

  /**
   * Returns the files of a service.
   * @throws ShoalError `failed_precondition`
   */
  async serviceFiles(service: string): Promise<readonly ServiceFileView[]> {
    const { filesJson, error } = await this.request('serviceFiles', { service });
    if (error === '') return JSON.parse(filesJson) as ServiceFileView[];
    throw new ShoalError('service-request-failed', `Can't show the files on ${this.#node}: ${error}`);
  }

  /**
   * Returns what a removed service left.
   * @throws ShoalError `failed_precondition`
   */
  async leftovers(service: string): Promise<readonly LeftoverView[]> {
    return JSON.parse(await this.#leftovers(service, [])) as LeftoverView[];
  }

  /** Deletes these of the `leftovers`, and throws like that. */
  async purge(service: string, names: readonly string[]): Promise<void> {
    await this.#leftovers(service, [...names], purgeTimeoutMs);
  }

  async #leftovers(service: string, purge: string[], timeoutMs?: number): Promise<string> {
    const { leftoversJson, error } = await this.request('leftovers', { service, purge }, timeoutMs);
    if (error === '') return leftoversJson;
    throw new ShoalError('service-request-failed', `Can't purge ${service} on ${this.#node}: ${error}`);
  }

  /** Runs a step in changing a node's address. */
  address(request: RequestBody<'address'>): Promise<Omit<ReceivedResponse<'address'>, 'id'>> {
    return this.request('address', request);
  }

  /** Returns which of these hosts the node's load balancers use for a service. */
  pool(
    service: string,
    hosts: string[],
    balancers: string[],
    servers: string[],
  ): Promise<ReceivedResponse<'pool'>> {
    return this.request('pool', { service, hosts, balancers, servers });
  }
}

function repairFailed(node: string, failure: StepFailure__Output): ShoalError {
  const { service, step, message, output, undone } = failure;
  const said = output === '' ? '' : `\n${output}`;
  const broken = rollbackFailureWords(failureView(failure));
  const usual = undone ? 'its changes were undone' : 'not all of its changes could be undone';
  const after = broken === undefined ? usual : `the ${broken}`;
  return new ShoalError('node-repair-failed', `${node}: ${service}/${step}: ${message}; ${after}${said}`);
}

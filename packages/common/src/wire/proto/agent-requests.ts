import type { AgentMessage, AgentMessage__Output } from './generated/shoal/v1/AgentMessage.js';
import type { ControllerMessage, ControllerMessage__Output } from './generated/shoal/v1/ControllerMessage.js';

const table = {
  stateCopy: { response: 'stateCopy', timeoutMs: 10_000, early: true, anyRelease: true },
  address: { response: 'addressResult', timeoutMs: 10_000, early: true },
  pool: { response: 'poolResult', timeoutMs: 2500, anyRelease: true },
  openRequests: { response: 'openRequestsResult', timeoutMs: 10_000, anyRelease: true },
  reach: { response: 'reachResult', timeoutMs: 5000 },
  answers: { response: 'answersResult', timeoutMs: 2500, anyRelease: true },
  visitors: { response: 'visitorsResult', timeoutMs: 2500, bareId: true },
  consumerKeys: { response: 'consumerKeysResult', timeoutMs: 4000, early: true },
  consumerUse: { response: 'consumerUseResult', timeoutMs: 5000 },
  findPrograms: { response: 'programsResult', timeoutMs: 90_000, bareId: true },
  serviceReport: { response: 'serviceReportResult', capability: 'makesReports' },
  action: { response: 'actionResult', capability: 'runsApplications' },
  // It may have to restore large folders.
  drill: { response: 'drillResult', timeoutMs: 86_400_000 },
  serviceFiles: { response: 'serviceFilesResult', timeoutMs: 25_000 },
  leftovers: { response: 'leftoversResult', timeoutMs: 60_000 },
  findData: { response: 'findDataResult', timeoutMs: 5000 },
  check: { response: 'checkResult', timeoutMs: 60_000 },
  // Twice `probeTimeoutMs`.
  probe: { response: 'probeResult', timeoutMs: 10_000 },
  // Packages may have to be installed.
  repair: { response: 'repairResult', timeoutMs: 600_000 },
  members: { response: 'membersResult', timeoutMs: 10_000, anyRelease: true },
} as const;

type Table = typeof table;
type Body<Message> = Message extends object ? Omit<Message, 'id'> : Record<string, never>;

interface Row {
  /** The field of `AgentMessage` that has the response, which repeats the request's id. */
  readonly response: ResponseField;
  /**
   * Also sent to agents of other releases, because an upgrade, a drain or a recovery needs it. Its messages must stay
   * compatible. Default: it is refused for them.
   */
  readonly anyRelease?: boolean;
  /** How long the controller waits by default. Without it, each caller must say so. */
  readonly timeoutMs?: number;
  /** Handled before the drains, task, certificates and offer of the same message. Default: after them. */
  readonly early?: boolean;
  /** The field of the request is its id, not a message. */
  readonly bareId?: boolean;
}

/** All requests from the controller to agents, by their field of `ControllerMessage`. */
export const agentRequests: Readonly<Record<RequestName, Row>> = table;

export type RequestName = keyof Table;
export type ResponseField<N extends RequestName = RequestName> = Table[N]['response'];
/** A request as the controller writes it, and a response as the agent does. The link adds the id. */
export type RequestBody<N extends RequestName> = Body<NonNullable<ControllerMessage[N]>>;
export type ResponseBody<N extends RequestName> = Body<NonNullable<AgentMessage[ResponseField<N>]>>;
/** The same as they arrive, with defaults. */
export type ReceivedRequest<N extends RequestName> = NonNullable<ControllerMessage__Output[N]>;
export type ReceivedResponse<N extends RequestName> = NonNullable<AgentMessage__Output[ResponseField<N>]>;
/** A caller's timeout, which is optional if the row has one. */
export type TimeoutArgument<N extends RequestName> = Table[N] extends { timeoutMs: number }
  ? [timeoutMs?: number | undefined]
  : [timeoutMs: number];

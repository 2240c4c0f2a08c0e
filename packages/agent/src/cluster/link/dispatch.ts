import {
  agentRequests,
  type ControllerMessage__Output,
  type HostNames__Output,
  type LiveTraffic__Output,
  type Logger,
  type NodeList__Output,
  type ReceivedRequest,
  type RequestName,
  type SignedDocument__Output,
} from '@shoal/common';
import type { Converger } from '../../converge/converger.js';
import { openSupply } from '../../trust/certificates/supply.js';
import type { CheckpointFiles } from '../../trust/enroll/checkpoint-files.js';
import type { NodeIdentity } from '../../trust/enroll/stored-identity.js';
import type { Offers } from './offers.js';
import type { ResponseMessage } from './outbox.js';
import type { ReconnectWindow } from './reconnect-window.js';
import type { RequestHandlers } from './request-handlers.js';

/** The receivers of what the controller sends. */
export interface DispatchDeps {
  readonly logger: Logger;
  readonly converger: Pick<Converger, 'supply' | 'drain'>;
  /** A request without a handler is ignored. */
  readonly handlers: Partial<RequestHandlers>;
  /** Default: checkpoints are ignored. */
  readonly checkpoint?: Pick<CheckpointFiles, 'keep'>;
  leased(lease: SignedDocument__Output): void;
  gossipKeys(keys: readonly Buffer[]): void;
  /** Somebody is looking at this node's traffic. Default: ignored. */
  liveTraffic?(request: LiveTraffic__Output): void;
  /** The shortest interval of samples that the controller wants, milliseconds; 0: any. Default: ignored. */
  minSampleInterval?(ms: number): void;
  /** The maintenance that this node should do. Default: ignored. */
  tasks?(tasks: readonly SignedDocument__Output[]): void;
  /** The controller asks to look for system updates. Default: ignored. */
  checkUpdates?(request: number): void;
  /** The nodes for /etc/hosts. Default: ignored. */
  hostNames?(names: HostNames__Output): void;
  /** The enrolled nodes. Default: ignored. */
  nodeList?(list: NodeList__Output): void;
  /** Who may connect to this node's services, as JSON. Default: ignored. */
  firewallPolicy?(json: string): void;
  /** The controller removed the node from the cluster. */
  removed(): void;
}

/** The connection on which a message arrived. */
interface LinkContext {
  readonly identity: NodeIdentity;
  readonly offers: Offers;
  readonly window: ReconnectWindow;
  /** Does nothing if the connection was closed meanwhile. */
  respond(response: ResponseMessage): void;
}

/** Passes each part of a controller's message to its receiver. */
export function dispatch(message: ControllerMessage__Output, deps: DispatchDeps, link: LinkContext): void {
  if (message.removed) {
    deps.removed();
    return;
  }
  const handleRequests = (early: boolean): void => {
    for (const name of Object.keys(agentRequests) as RequestName[]) {
      const request = message[name];
      if (request && Boolean(agentRequests[name].early) === early) void handle(name, request, deps, link);
    }
  };
  receiveClusterState(message, deps, link);
  handleRequests(true);
  receiveDesiredState(message, deps, link);
  handleRequests(false);
}

function receiveClusterState(
  message: ControllerMessage__Output,
  deps: DispatchDeps,
  link: LinkContext,
): void {
  if (message.gossipKeys.length > 0) deps.gossipKeys(message.gossipKeys);
  if (message.liveTraffic) deps.liveTraffic?.(message.liveTraffic);
  if (message.pace) {
    link.window.open(message.pace.reconnectWindowMs);
    deps.minSampleInterval?.(message.pace.minSampleIntervalMs);
  }
  if (message.lease) deps.leased(message.lease);
  if (message.checkpoint) deps.checkpoint?.keep(message.checkpoint);
  if (message.nodeList) deps.nodeList?.(message.nodeList);
  if (message.hostNames) deps.hostNames?.(message.hostNames);
}

function receiveDesiredState(
  message: ControllerMessage__Output,
  deps: DispatchDeps,
  link: LinkContext,
): void {
  const { converger, logger } = deps;
  if (message.firewallPolicy) deps.firewallPolicy?.(message.firewallPolicy);
  if (message.drain) void converger.drain(message.drain.services);
  if (message.taskOrder) deps.tasks?.([message.taskOrder.task ?? [], message.taskOrder.others].flat());
  if (message.checkUpdates > 0) deps.checkUpdates?.(message.checkUpdates);
  try {
    if (message.supply) converger.supply(openSupply(message.supply, link.identity));
  } catch (err) {
    logger.error({ err }, "the controller's certificates were rejected; services keep the previous ones");
  }
  if (message.offer) link.offers.receive(message.offer, link.identity);
}

async function handle<N extends RequestName>(
  name: N,
  request: ReceivedRequest<N>,
  { handlers }: DispatchDeps,
  link: LinkContext,
): Promise<void> {
  const id = typeof request === 'string' ? request : request.id;
  const body = await handlers[name]?.(request, link.identity);
  if (body) link.respond({ [agentRequests[name].response]: { ...body, id } });
}

import {
  correctAction,
  createNotice,
  failureReason,
  listed,
  type NodeView,
  type Notice,
  type NoticeAction,
  type NoticeDraft,
  quoteOf,
  retryText,
  seeAction,
} from '@shoal/common';
import { hasDeparted } from '../../fleet/nodes/node-view.js';
import { memberState } from './service-members.js';

type Draft = Omit<NoticeDraft, 'subject'>;

/** Everything about a node that needs attention. `now`: ms since the epoch. Failed changes need `hasService`. */
export function nodeNotices(
  node: NodeView,
  now: number,
  hasService: (service: string) => boolean = () => true,
): Notice[] {
  const { name } = node;
  if (hasDeparted(node)) return [];
  const failedAt = node.failed?.failure.service;
  return [
    ...leaseDraft(node),
    ...retryDraft(node, now),
    ...(!failedAt || hasService(failedAt) ? failureDraft(node) : []),
    ...reachDraft(node),
    ...expiryDraft(node, now),
    ...healthDraft(node),
    ...driftDraft(node),
    ...moveDraft(node),
  ].map((draft) => createNotice({ ...draft, subject: { kind: 'node', name } }));
}

function show({ name }: NodeView): NoticeAction {
  return seeAction(`shoal node show ${name}`, `/nodes/${name}`);
}

function leaseDraft({ name, lease, connected }: NodeView): Draft[] {
  // An offline node has a notice of its own, and its grace period may be over.
  if (lease?.state === 'expired' && connected) {
    const text = `The lease of node ${name} has expired and wasn't renewed. It still applies for a grace period`;
    return [{ code: 'lease-expired', text, at: lease.expiresAt }];
  }
  if (lease?.state !== 'degraded') return [];
  const text = `Node ${name} is degraded: it serves within the limits of the free tier, outside the cluster's gossip`;
  return [{ code: 'lease-degraded', severity: 'critical', text, at: lease.expiresAt }];
}

function retryDraft({ name, retry, status }: NodeView, now: number): Draft[] {
  if (retry === undefined || status !== 'converging') return [];
  return [{ code: 'node-retrying', text: `Node ${name} is ${retryText(retry, now)}`, at: retry.nextAt }];
}

function failureDraft(node: NodeView): Draft[] {
  if (node.status !== 'failed') return rejectionDraft(node);
  const { name, failed, running } = node;
  if (failed === null)
    return [{ code: 'node-failed', text: `The last change of node ${name} failed`, actions: [show(node)] }];
  const { undone, rollbackFailure } = failed.failure;
  const broken = rollbackFailure ? `, but ${rollbackFailure.service} didn't work after the rollback` : '';
  const again = undone && running !== null ? `. It runs revision ${running.revision} again${broken}` : '';
  const message = failureReason(failed.failure);
  const text = `Revision ${failed.revision} failed on node ${name}: ${message}${again}`;
  return [{ code: 'node-failed', text, ...quoteOf({ ...failed.failure, message }), actions: [show(node)] }];
}

/** The node keeps running as before, so only the change needs attention. */
function rejectionDraft(node: NodeView): Draft[] {
  const { name, failed, running, connected } = node;
  if (failed?.failure.untouched !== true || !connected) return [];
  const { service, step } = failed.failure;
  const where = service === '' ? step : `${service}/${step}`;
  const keeps = running === null ? '' : ` and keeps running revision ${running.revision}`;
  const message = failureReason(failed.failure);
  const text = `Node ${name} rejected revision ${failed.revision} (${where})${keeps}: ${message}`;
  return [
    {
      code: 'change-rejected',
      text,
      ...quoteOf({ ...failed.failure, message }),
      actions: [correctAction(failed.revision), show(node)],
    },
  ];
}

function reachDraft(node: NodeView): Draft[] {
  const { name, status, connected, member, address, lastSeenAt } = node;
  if (status !== 'down' && status !== 'unreachable' && !(connected && member === 'dead')) return [];
  if (!connected) {
    const text = `Node ${name} is ${status}`;
    return [
      {
        code: status === 'down' ? 'node-down' : 'node-unreachable',
        // A drained or ephemeral node is expected to stop.
        severity: node.drainAsked.includes('*') || node.forgetAfter ? 'info' : 'warning',
        text,
        at: lastSeenAt,
        actions: [show(node)],
      },
    ];
  }
  const text = `Node ${name} is connected, but other nodes can't reach it at ${address}. Check that address, and port 9896 (UDP and TCP) in firewalls. Behind NAT, set gossip.advertise in its agent.yaml`;
  return [{ code: 'node-unreachable', text }];
}

function expiryDraft(
  { name, connected, certificateExpiresAt: at, isReadmitted }: NodeView,
  now: number,
): Draft[] {
  if (connected || at >= now) return [];
  const [code, expired] = [
    'node-certificate-expired',
    `The certificate of node ${name} has expired`,
  ] as const;
  if (isReadmitted) return [{ code, at, text: `${expired}. Its agent will renew it when it connects` }];
  const command = `shoal node readmit ${name}`;
  const actions = [
    { code: 'readmit', text: 'If you still trust its host, let it back in', command, link: `/nodes/${name}` },
  ];
  return [{ code, at, text: `${expired}, so it can't connect`, actions }];
}

/** A node's status is one word, so a change in progress or a failed one hides its health. */
function healthDraft(node: NodeView): Draft[] {
  const isUnhealthy =
    node.connected && node.services.some(({ service }) => memberState(node, service).state === 'unhealthy');
  if (node.status !== 'unhealthy' && !isUnhealthy) return [];
  return [
    { code: 'node-unhealthy', text: `Node ${node.name} runs an unhealthy service`, actions: [show(node)] },
  ];
}

function driftDraft({ name, drifts, connected }: NodeView): Draft[] {
  if (drifts.length === 0 || !connected) return [];
  const steps = drifts.map(({ service, step }) => `${service}/${step}`);
  const actions = [seeAction(`shoal drift ${name}`, `/nodes/${name}`)];
  return [{ code: 'node-drifted', text: `Node ${name} has drifted: ${listed(steps, 1)}`, actions }];
}

function moveDraft({ name, site, pendingSite }: NodeView): Draft[] {
  if (pendingSite === undefined) return [];
  const text = `Node ${name} reports location ${pendingSite}, where it would get new secrets. It stays at location ${site} until an administrator approves the move`;
  const command = `shoal node approve-move ${name} ${pendingSite}`;
  const actions = [{ code: 'approve-move', text: 'If you moved it, approve', command, link: null }];
  return [{ code: 'node-move-pending', text, actions }];
}

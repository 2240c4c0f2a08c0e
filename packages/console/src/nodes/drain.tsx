import type { NodeView } from '@shoal/common';
import type { JSX } from 'preact';
import { call } from '../data/api/operations.js';
import { drainState, servedElsewhere } from '../data/lib/draining.js';
import { usePoll } from '../data/lib/use-poll.js';
import { useRequest } from '../data/lib/use-request.js';
import { cluster, updateNode } from '../data/state/cluster.js';
import { useRights } from '../data/state/session.js';
import { useStore } from '../data/state/store.js';
import { Dialog, DialogActions } from '../ui/dialog.js';
import { ErrorNotice, Notice } from '../ui/notice.js';

/** In milliseconds. */
const checkEveryMs = 3000;

/** Says that a node or some of its services are drained, and why. Operators can undrain it. */
export function DrainNotice({ node, mayDrain }: { node: NodeView; mayDrain: boolean }): JSX.Element | null {
  const { busy, error, run } = useRequest();
  const hasWholeNode = useRights().scope?.services === undefined;
  const requests = hasWholeNode
    ? [{}]
    : node.drainAsked.filter((service) => service !== '*').map((service) => ({ service }));
  const { name, drainAsked } = node;
  const subject = `${name} ${drainAsked}`;
  const { data, error: checkError } = usePoll(
    async (signal) =>
      drainAsked.length === 0
        ? undefined
        : { subject, ...(await call('node.check-drain', { name }, signal)) },
    checkEveryMs,
    [subject],
  );
  const state = drainState(
    node,
    data?.subject === subject && checkError === undefined ? data.obstacles : undefined,
  );
  if (state === undefined) return null;
  const undrain = () =>
    run(async () => {
      for (const request of requests) await updateNode(call('node.undrain', { name: node.name, ...request }));
    });
  return (
    <Notice tone={state.isRequested ? 'warn' : 'busy'} title={state.title}>
      {state.detail !== '' && <p>{state.detail}</p>}
      {error !== undefined && <ErrorNotice error={error} />}
      {mayDrain && state.isRequested && requests.length > 0 && (
        <div class="actions">
          <button type="button" class="button" disabled={busy} onClick={() => void undrain()}>
            {busy ? 'Undraining…' : 'Undrain'}
          </button>
        </div>
      )}
    </Notice>
  );
}

interface DrainDialogProps {
  readonly node: NodeView;
  /** Default: all services of the node. */
  readonly service: string | undefined;
  readonly onClose: () => void;
}

/** Confirms that a node, or one of its services, is drained. */
export function DrainDialog({ node, service, onClose }: DrainDialogProps): JSX.Element {
  const nodes = useStore(cluster, (state) => state.nodes);
  const { busy, error, run } = useRequest();
  const seesAllSites = useRights().scope?.sites === undefined;
  const affected = service === undefined ? node.services.map((one) => one.service) : [service];
  const unserved = affected.filter((name) => !servedElsewhere(name, node.name, nodes.values()));
  const drain = () =>
    run(async () => {
      await updateNode(
        call('node.drain', { name: node.name, ...(service === undefined ? {} : { service }) }),
      );
      onClose();
    });
  return (
    <Dialog
      title={service === undefined ? `Drain ${node.name}?` : `Drain ${service} on ${node.name}?`}
      onClose={onClose}
      closable={!busy}
    >
      <p>
        Load balancers stop sending new requests to {service === undefined ? 'its services' : service}.
        Requests in progress finish, and the services keep running. This lasts until you undrain the node.
      </p>
      {!node.connected && <p>The node is offline. It will receive the change when it reconnects.</p>}
      {unserved.length > 0 && (
        <Notice
          tone="warn"
          title={`No other node ${seesAllSites ? '' : 'in your scope '}serves ${unserved.join(', ')}.`}
        >
          <p>
            Load balancers never empty a pool, so they will keep sending requests to this node
            {seesAllSites ? '' : ' unless another location serves them'}.
          </p>
        </Notice>
      )}
      {error !== undefined && <ErrorNotice error={error} />}
      <DialogActions danger busy={busy} onAction={() => void drain()} onCancel={onClose}>
        {busy ? 'Draining…' : 'Drain'}
      </DialogActions>
    </Dialog>
  );
}

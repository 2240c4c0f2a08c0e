import type { NodeView } from '@shoal/common';
import { nodeVerdict } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { offlineReason } from '../data/lib/node-summary.js';
import { cluster } from '../data/state/cluster.js';
import { may } from '../data/state/roles.js';
import { nodePath } from '../data/state/router.js';
import { type PageProps, useRights } from '../data/state/session.js';
import { useStore } from '../data/state/store.js';
import { LeaseNotice } from '../license/license-badge.js';
import { AdoptDialog } from '../nodes/adopt-dialog.js';
import { DrainDialog, DrainNotice } from '../nodes/drain.js';
import { Drifts } from '../nodes/drifts.js';
import { Facts, Hashes, Services } from '../nodes/node-details.js';
import { ReaddressNode, RenameNode } from '../nodes/node-names.js';
import { NodeSteps } from '../nodes/node-steps.js';
import { ExpiryNotice } from '../nodes/readmit.js';
import { RemoveNode } from '../nodes/remove-node.js';
import { OpenIncidents } from '../observe/alerts/open-incidents.js';
import { ChartPanel } from '../observe/charts/chart-panel.js';
import { NodeLogs } from '../observe/logs/node-logs.js';
import { Failure } from '../ui/failure.js';
import { Link } from '../ui/link.js';
import { Loading, Page, Section } from '../ui/page.js';
import { NodeBadge, nodeLook } from '../ui/status.js';

/** One node, live: status, hashes, services, charts, logs, steps and facts. */
export function NodePage({ user, params }: PageProps): JSX.Element {
  const name = params['name'] ?? '';
  const node = useStore(cluster, (state) => state.nodes.get(name));
  // The dialog stays open while the node disappears from this page.
  const [renaming, setRenaming] = useState(false);
  return (
    <>
      {node === undefined ? (
        <MissingNode name={name} isScoped={user.scope !== undefined} />
      ) : (
        <NodeContent
          node={node}
          isAdmin={may(user.role, 'admin')}
          mayOperate={may(user.role, 'operator')}
          onRename={() => setRenaming(true)}
        />
      )}
      {renaming && <RenameNode name={name} onClose={() => setRenaming(false)} />}
    </>
  );
}

function MissingNode({ name, isScoped }: { name: string; isScoped: boolean }): JSX.Element {
  const loaded = useStore(cluster, (state) => state.loaded);
  const present = useStore(
    cluster,
    ({ nodes }) => [...nodes.values()].find(({ formerNames }) => formerNames?.includes(name))?.name,
  );
  const text =
    present === undefined ? (
      <p>
        There is no node <code>{name}</code> in {isScoped ? 'your scope' : 'this cluster'}.{' '}
        <Link to="/nodes">Show all nodes</Link>
      </p>
    ) : (
      <p>
        This node was renamed to <Link to={nodePath(present)}>{present}</Link>.
      </p>
    );
  return <Page title={name}>{loaded ? text : <Loading what="the node" />}</Page>;
}

interface NodeContentProps {
  readonly node: NodeView;
  readonly isAdmin: boolean;
  readonly mayOperate: boolean;
  readonly onRename: () => void;
}

function NodeContent({ node, isAdmin, mayOperate, onRename }: NodeContentProps): JSX.Element {
  const [removing, setRemoving] = useState(false);
  const [readdressing, setReaddressing] = useState(false);
  const [draining, setDraining] = useState<{ readonly service: string | undefined }>();
  const [adopting, setAdopting] = useState(false);
  const mayAdopt = useRights().scope === undefined && mayOperate;
  const hasWholeNode = useRights().scope?.services === undefined;
  // With one service, the button for the whole node does the same.
  const drainsServices = hasWholeNode
    ? node.services.length > 1 && node.drainAsked.length === 0
    : !node.drainAsked.includes('*');
  const status = nodeVerdict(node);
  const actions = (
    <>
      {mayAdopt && node.connected && (
        <button type="button" class="button" onClick={() => setAdopting(true)}>
          Adopt…
        </button>
      )}
      {mayOperate && hasWholeNode && !node.drainAsked.includes('*') && (
        <button type="button" class="button" onClick={() => setDraining({ service: undefined })}>
          Drain…
        </button>
      )}
      {isAdmin && node.connected && (
        <>
          <button type="button" class="button" onClick={onRename}>
            Rename…
          </button>
          <button type="button" class="button" onClick={() => setReaddressing(true)}>
            Change address…
          </button>
        </>
      )}
      {isAdmin && (
        <button type="button" class="button" onClick={() => setRemoving(true)}>
          Remove node…
        </button>
      )}
    </>
  );
  return (
    <Page
      title={node.name}
      heading={
        <>
          {node.name} <NodeBadge status={status} />
        </>
      }
      actions={actions}
    >
      {status !== 'ok' && <p class="lead muted">{offlineReason(node) ?? nodeLook(status).meaning}.</p>}
      {status !== 'ok' && <OpenIncidents node={node.name} />}
      {node.failed !== null && (
        <Failure
          failure={node.failed.failure}
          revision={node.failed.revision}
          previous={node.running?.revision ?? 0}
          where={<>Revision {node.failed.revision}</>}
        />
      )}
      <ExpiryNotice node={node} isAdmin={isAdmin} />
      <LeaseNotice node={node} />
      <DrainNotice node={node} mayDrain={mayOperate} />
      <Drifts node={node} mayRepair={mayOperate} />
      <Section title="Services">
        <Services
          node={node}
          {...(mayOperate && drainsServices
            ? { onDrain: (service: string) => setDraining({ service }) }
            : {})}
        />
      </Section>
      <ChartPanel node={node.name} />
      <NodeLogs node={node.name} />
      <div class="columns">
        <div class="column">
          <Section title="Configuration">
            <Hashes node={node} />
          </Section>
          <Section title="Steps">
            <NodeSteps node={node.name} revision={node.desired?.revision ?? node.running?.revision} />
          </Section>
        </div>
        <Section title="Facts">
          <Facts node={node} />
        </Section>
      </div>
      {draining !== undefined && (
        <DrainDialog node={node} service={draining.service} onClose={() => setDraining(undefined)} />
      )}
      {adopting && <AdoptDialog node={node.name} onClose={() => setAdopting(false)} />}
      {readdressing && <ReaddressNode node={node} onClose={() => setReaddressing(false)} />}
      {removing && <RemoveNode name={node.name} onClose={() => setRemoving(false)} />}
    </Page>
  );
}

import type { EvidenceView, RolloutNodeView, RolloutView, StepEventView } from '@shoal/common';
import { retryText } from '@shoal/common/retry-text';
import { evidenceWords } from '@shoal/common/words';
import type { JSX } from 'preact';
import { count } from '../data/lib/format.js';
import { type Batch, batchesOf } from '../data/lib/rollout-words.js';
import { duration } from '../data/lib/time.js';
import { clock } from '../data/state/clock.js';
import { nodePath } from '../data/state/router.js';
import { useStore } from '../data/state/store.js';
import { Failure } from './failure.js';
import { Link } from './link.js';
import { Notice } from './notice.js';
import { progressWords } from './rollout-progress.js';
import { Badge, look, RolloutNodeBadge } from './status.js';
import { Steps } from './steps.js';

interface RolloutNodesProps {
  readonly rollout: RolloutView;
  readonly events: readonly StepEventView[];
}

/** The nodes by batch, each with its state, failure and steps. */
export function RolloutNodes({ rollout, events }: RolloutNodesProps): JSX.Element {
  const batches = batchesOf(rollout.nodes);
  // Headings are of no use if each node is its own batch, or if there is only one.
  const isGrouped = rollout.strategy !== 'one-by-one' && batches.some(({ number }) => number > 1);
  const affected = batches.filter(({ number }) => number > 0);
  const unaffected = batches.find(({ number }) => number === 0);
  return (
    <>
      {isGrouped
        ? affected.map((batch) => (
            <section key={batch.number} class="batch" aria-label={`Batch ${batch.number}`}>
              <h2>
                {batchTitle(batch, rollout)} <span class="hint">{progressWords(batch)}</span>
              </h2>
              <NodeList nodes={batch.nodes} rollout={rollout} events={events} inBatch />
            </section>
          ))
        : affected.length > 0 && (
            <NodeList nodes={affected.flatMap(({ nodes }) => nodes)} rollout={rollout} events={events} />
          )}
      {unaffected !== undefined && <UnaffectedNodes batch={unaffected} />}
    </>
  );
}

function batchTitle({ number }: Batch, { batches, strategy }: RolloutView): string {
  const title = `Batch ${number} of ${batches}`;
  return strategy === 'canary' && number === 1 ? `${title} (canary)` : title;
}

/** Nodes that the change doesn't affect, as a collapsed list. */
function UnaffectedNodes({ batch }: { batch: Batch }): JSX.Element {
  const number = batch.nodes.length;
  return (
    <details>
      <summary>
        {number === 1 ? '1 node isn’t affected' : `${number} nodes aren’t affected`} by the change
      </summary>
      <ul class="inline-list unaffected">
        {batch.nodes.map(({ node }) => (
          <li key={node} data-node={node}>
            <Link to={nodePath(node)}>{node}</Link>
          </li>
        ))}
      </ul>
    </details>
  );
}

interface NodeListProps extends RolloutNodesProps {
  readonly nodes: readonly RolloutNodeView[];
  readonly inBatch?: boolean;
}

function NodeList({ nodes, rollout, events, inBatch = false }: NodeListProps): JSX.Element {
  const eventsOf = new Map(nodes.map(({ node }): [string, StepEventView[]] => [node, []]));
  for (const event of events) eventsOf.get(event.node)?.push(event);
  return (
    <ul class="rollout-nodes">
      {nodes.map((node) => (
        <OneNode
          key={node.node}
          node={node}
          revision={rollout.revision}
          events={eventsOf.get(node.node) ?? []}
          heading={inBatch ? 'h3' : 'h2'}
        />
      ))}
    </ul>
  );
}

const unverified = look('warn', 'alert', 'not verified', 'Nothing shows that clients are served');
const open: ReadonlySet<RolloutNodeView['status']> = new Set(['offered', 'failed', 'undoing']);
const inProgress: ReadonlySet<RolloutNodeView['status']> = new Set(['offered', 'undoing']);

interface OneNodeProps {
  readonly node: RolloutNodeView;
  readonly revision: number;
  readonly events: readonly StepEventView[];
  readonly heading: 'h2' | 'h3';
}

/** One node of a rollout. Its steps are expanded if it is in progress or has failed. */
function OneNode({ node, revision, events, heading: Heading }: OneNodeProps): JSX.Element {
  const now = useStore(clock);
  const { startedAt, failure, status, previous, retry } = node;
  const end = node.endedAt ?? (inProgress.has(status) ? now : null);
  const isRollback = status === 'undoing' || status === 'undone';
  const evidence = (status === 'succeeded' && node.evidence) || [];
  return (
    <li class="panel" data-node={node.node}>
      <div class="panel-head">
        <Heading>
          <Link to={nodePath(node.node)}>{node.node}</Link>
        </Heading>
        <RolloutNodeBadge node={node} />
        {evidence.some(({ verified }) => !verified) && <Badge shown={unverified} />}
        {isRollback && previous > 0 && <span class="muted">to revision {previous}</span>}
        {startedAt !== null && end !== null && end >= startedAt && (
          <span class="muted took">{duration(end - startedAt)}</span>
        )}
      </div>
      {failure !== null && (
        <Failure failure={failure} revision={revision} previous={previous} where={node.node} />
      )}
      {retry !== undefined && <p class="hint">{retryText(retry, now)}</p>}
      {evidence.map((one) => (
        <Evidence key={one.service} evidence={one} />
      ))}
      {failure === null && evidence.length === 0 && <GateResult events={events} revision={revision} />}
      {events.length > 0 && (
        <details open={open.has(status)}>
          <summary>{count(events.length, 'step event')}</summary>
          <Steps events={events} label={`Steps on ${node.node}`} />
        </details>
      )}
    </li>
  );
}

function Evidence({ evidence }: { evidence: EvidenceView }): JSX.Element {
  return (
    <>
      <p class="hint">{evidenceWords(evidence)}</p>
      {evidence.warning !== undefined && <Notice tone="warn" title={`${evidence.warning}.`} />}
    </>
  );
}

/** The gate's last result for the node's traffic. */
function GateResult({
  events,
  revision,
}: {
  events: readonly StepEventView[];
  revision: number;
}): JSX.Element | null {
  const report = events.findLast((event) => event.step === 'gate' && event.revision === revision);
  if (report === undefined || (report.kind !== 'started' && report.kind !== 'done')) return null;
  return (
    <p class="hint">
      Gate for {report.service}: {report.text}
    </p>
  );
}

import type { Plan, PlanNode, SpecAttachments } from '@shoal/common';
import { inParallel } from '@shoal/common/in-parallel';
import { groupAlike, listed } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { ApiError } from '../../data/api/api-error.js';
import { call } from '../../data/api/operations.js';
import { count } from '../../data/lib/format.js';
import { Notice } from '../../ui/notice.js';
import { Scrollable } from '../../ui/scrollable.js';

/** How many nodes run their dry run at the same time. */
const concurrency = 4;

/** The progress and results of a dry run. */
export interface NodeCheck {
  /** Results from the nodes, or the planned change where there is none yet. */
  readonly nodes: readonly PlanNode[];
  readonly done: number;
  readonly total: number;
  readonly busy: boolean;
  readonly run: () => Promise<void>;
}

/** Runs a dry run on each node that the plan affects. One request per node, so that progress can be shown. */
export function useNodeCheck(
  spec: string,
  plan: Plan,
  attached: SpecAttachments & { editOf?: number } = {},
): NodeCheck {
  const [results, setResults] = useState<ReadonlyMap<string, PlanNode>>(new Map());
  const [busy, setBusy] = useState(false);
  const isOpen = useRef(true);
  useEffect(() => {
    return () => {
      isOpen.current = false;
    };
  }, []);
  const affected = plan.nodes.filter(({ action }) => action !== 'same');
  const run = async () => {
    setResults(new Map());
    setBusy(true);
    await inParallel(affected, concurrency, async ({ node }) => {
      if (!isOpen.current) return;
      const result = await checkNode({ ...attached, spec }, node, plan);
      if (result !== undefined) setResults((known) => new Map(known).set(result.node, result));
    });
    setBusy(false);
  };
  const nodes = plan.nodes.map((node) => results.get(node.node) ?? node);
  return { nodes, done: results.size, total: affected.length, busy, run };
}

async function checkNode(
  change: SpecAttachments & { spec: string },
  name: string,
  plan: Plan,
): Promise<PlanNode | undefined> {
  const planned = plan.nodes.find(({ node }) => node === name);
  try {
    const input = { ...change, file: 'cluster.yaml', onNodes: true, nodes: [name] };
    const { nodes } = await call('spec.plan', input);
    return nodes.find(({ node }) => node === name);
  } catch (thrown) {
    return planned && { ...planned, note: ApiError.from(thrown).message };
  }
}

/** Problems found on the nodes: `node-1, node-2 service/step` and the reason. Equal ones are shown once. */
export function problemsOf(
  nodes: readonly PlanNode[],
): readonly { readonly where: string; readonly problem: string }[] {
  return groupAlike(nodes).flatMap(({ nodes: names, plan }) =>
    plan.differences
      .filter(({ problem }) => problem !== '')
      .map(({ service, step, problem }) => ({ where: `${shownNames(names)} ${service}/${step}`, problem })),
  );
}

/** What the nodes couldn't rule out, such as a missing package. Agents report it as lines of a difference. */
function warningsOf(nodes: readonly PlanNode[]): string[] {
  const byText = new Map<string, string[]>();
  for (const { node, differences } of nodes)
    for (const { service, difference } of differences)
      for (const [, warning] of difference.matchAll(/^Warning: (.+)/gm)) {
        const text = `${service}: ${warning}`;
        byText.set(text, [...(byText.get(text) ?? []), node]);
      }
  return [...byText].map(([text, names]) => `On ${shownNames(names)}, service ${text}`);
}

/** Names of nodes; long lists are cut. */
export function shownNames(names: readonly string[]): string {
  return listed(names, 12);
}

/** The button that starts the dry run, its progress, and the problems found. */
export function NodeCheckPanel({ check, disabled }: { check: NodeCheck; disabled: boolean }): JSX.Element {
  const { done, total, busy, nodes, run } = check;
  const problems = problemsOf(nodes);
  const warnings = warningsOf(nodes);
  const unchecked = nodes.filter(({ note }) => note !== '');
  return (
    <div class="node-check">
      <div class="node-check-head">
        <button
          type="button"
          class="button"
          disabled={disabled || busy || total === 0}
          onClick={() => void run()}
        >
          {busy ? 'Checking…' : 'Dry run on the nodes'}
        </button>
        <span class="muted" role="status">
          {(busy || done > 0) && `${done} of ${count(total, 'node')} checked`}
          {!busy &&
            done > 0 &&
            done === total &&
            problems.length === 0 &&
            warnings.length === 0 &&
            unchecked.length === 0 &&
            ', no problems found'}
        </span>
      </div>
      {busy && <progress max={total} value={done} aria-label="Nodes checked" />}
      {unchecked.map(({ node, note }) => (
        <p key={node} class="muted">
          {node}: {note}
        </p>
      ))}
      {warnings.length > 0 && (
        <Notice
          tone="warn"
          title={`The rollout may fail: ${count(warnings.length, 'warning')} from the nodes`}
        >
          {warnings.map((text) => (
            <p key={text}>{text}</p>
          ))}
        </Notice>
      )}
      {problems.length > 0 && (
        <Notice
          tone="warn"
          urgent
          title={`The rollout would fail: ${count(problems.length, 'problem')} found on the nodes`}
        >
          {problems.map(({ where, problem }) => (
            <div key={where}>
              <code>{where}</code>
              <Scrollable class="output" label={`Problem in ${where}`}>
                {problem}
              </Scrollable>
            </div>
          ))}
        </Notice>
      )}
    </div>
  );
}

import {
  didYouMean,
  type OperationInput,
  type ReportDefinition,
  type ReportValues,
  type ReportView,
  reportLimits,
  reportTimeoutMs,
  type ServiceMember,
  ShoalError,
} from '@shoal/common';

/** Has a node make a report. */
export type AskNode = (node: string, report: string, timeoutMs: number) => Promise<readonly ReportValues[]>;

type Answer = { readonly node: string } & (
  | { readonly rows: readonly ReportValues[] }
  | { readonly reason: string }
);

/** Time for the way to the node and back, and for ending its command. */
const marginMs = 10_000;
/** How many nodes are tried for a report that any of them can make. */
const tries = 3;

/**
 * Collects a report from a service's nodes. Nodes that fail are part of the result.
 * @throws ShoalError `not_found` for an unknown report or node
 */
export async function collectReport(
  input: OperationInput<'service.report'>,
  definitions: readonly ReportDefinition[],
  members: readonly Pick<ServiceMember, 'node' | 'state'>[],
  ask: AskNode,
): Promise<ReportView> {
  const { name, description, from = 'each', ...definition } = definitionOf(input, definitions);
  const chosen = members.filter(({ node }) => input.node === undefined || node === input.node);
  if (chosen.length === 0 && input.node !== undefined)
    throw new ShoalError(
      'node-service-unknown',
      `Node "${input.node}" doesn't run the service "${input.name}"`,
    );
  const timeoutMs = reportTimeoutMs(definition) + marginMs;
  const answerOf = ({ node }: { readonly node: string }): Promise<Answer> =>
    ask(node, name, timeoutMs).then(
      (rows) => ({ node, rows }),
      (thrown: unknown) => ({ node, reason: ShoalError.from(thrown).message }),
    );
  const answers =
    from === 'each'
      ? await Promise.all(chosen.slice(0, reportLimits.nodes).map(answerOf))
      : await firstAnswer(chosen, answerOf);
  const omittedNodes = from === 'each' ? chosen.length - answers.length : 0;
  return { service: input.name, name, description, from, ...tableOf(answers), omittedNodes };
}

function definitionOf(
  { name: service, report }: OperationInput<'service.report'>,
  definitions: readonly ReportDefinition[],
): ReportDefinition {
  const found = definitions.find(({ name }) => report === undefined || name === report);
  if (found !== undefined) return found;
  const names = definitions.map(({ name }) => name);
  const message =
    report === undefined || names.length === 0
      ? `The blueprint of service "${service}" has no reports`
      : `Service "${service}" has no report "${report}"${didYouMean(report, names)}`;
  throw new ShoalError('report-unknown', message);
}

/** Healthy nodes are asked first. After a slow failure no other is asked, because the caller is waiting. */
async function firstAnswer<Member extends Pick<ServiceMember, 'state'>>(
  members: readonly Member[],
  answerOf: (member: Member) => Promise<Answer>,
): Promise<Answer[]> {
  const rank = ({ state }: Member): number => (state === 'serving' ? 0 : state === 'offline' ? 2 : 1);
  const late = AbortSignal.timeout(marginMs);
  const failures: Answer[] = [];
  for (const member of members.toSorted((a, b) => rank(a) - rank(b)).slice(0, tries)) {
    const answer = await answerOf(member);
    if ('rows' in answer) return [answer];
    failures.push(answer);
    if (late.aborted) break;
  }
  return failures;
}

function tableOf(
  answers: readonly Answer[],
): Pick<ReportView, 'columns' | 'rows' | 'failures' | 'omittedRows'> {
  const all = answers.flatMap((answer) =>
    'rows' in answer ? answer.rows.map((values) => ({ node: answer.node, values })) : [],
  );
  const hasProblem = ({ values }: (typeof all)[number]): number => Number(Boolean(values['problem']));
  // The limit must not hide a problem.
  const rows =
    all.length > reportLimits.rows
      ? all.toSorted((a, b) => hasProblem(b) - hasProblem(a)).slice(0, reportLimits.rows)
      : all;
  return {
    columns: [...new Set(rows.flatMap(({ values }) => Object.keys(values)))],
    rows,
    failures: answers.flatMap((answer) => ('reason' in answer ? [answer] : [])),
    omittedRows: all.length - rows.length,
  };
}

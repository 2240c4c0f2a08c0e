import type { TrafficGrouping, TrafficView } from '@shoal/common';
import type { ComponentChildren, JSX } from 'preact';
import { useMemo, useRef, useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { type Poll, usePoll } from '../../data/lib/use-poll.js';
import { useChoice } from '../../data/state/parameter.js';
import { MissingHistory } from '../../ui/missing-history.js';
import { ErrorNotice } from '../../ui/notice.js';
import { Loading, Section } from '../../ui/page.js';
import { Segments } from '../../ui/segments.js';
import { Chart } from '../charts/chart.js';
import type { ChartMark } from '../charts/marks.js';
import { usePointerTime } from '../charts/pointer.js';
import { markedKinds, marksOf } from '../events/event-kinds.js';
import { type LineColors, lineColors } from './line-colors.js';
import { type Period, type PeriodKey, periodKeys, periods } from './periods.js';
import { chartsOfGroup, chartsOfGroups, connectionCharts } from './traffic-charts.js';
import { TrafficTable } from './traffic-table.js';

const divisionNames: Readonly<Record<TrafficGrouping, string>> = {
  all: 'Total',
  service: 'Services',
  node: 'Nodes',
  backend: 'Backends',
  route: 'Routes',
  client: 'Clients',
  consumer: 'Consumers',
  call: 'Calls',
  connection: 'Connections',
};

/** What passes through local proxies. */
export const linkDivisions: readonly [TrafficGrouping, TrafficGrouping] = ['call', 'connection'];

/** In these, a request would count again in each service that it passes. */
const acrossServices: readonly TrafficGrouping[] = ['all', 'route', 'client'];

const periodChoices = periodKeys.map((value) => ({ value, label: periods[value].name }));

interface TrafficPanelProps {
  /** Only the traffic of this service. */
  readonly service?: string;
  /** What the traffic can be divided by. */
  readonly divisions: readonly [TrafficGrouping, ...TrafficGrouping[]];
  /** What to do if there were no requests. */
  readonly empty: ComponentChildren;
}

/** Requests, errors and latency over time, divided as the user chooses, with marks for what happened. */
export function TrafficPanel({ service, divisions, empty }: TrafficPanelProps): JSX.Element {
  const [by, setBy] = useChoice('by', divisions);
  const [period, setPeriod] = useChoice<PeriodKey>('period', periodKeys);
  const { data, error } = useTraffic(by, periods[period], service);
  const marks = useMarks(periods[period], service);
  const choices = divisions.map((value) => ({ value, label: divisionNames[value] }));
  const isLink = linkDivisions.includes(by);
  const hasRequests = data?.view.groups.some(({ total }) => total.requests > 0) ?? false;
  return (
    <Section
      title="Traffic"
      class="traffic"
      aside={
        <div class="traffic-choices">
          <Segments label="Divide by" choices={choices} value={by} onChange={setBy} />
          <Segments label="Period" choices={periodChoices} value={period} onChange={setPeriod} />
        </div>
      }
    >
      {error !== undefined && <ErrorNotice error={error} />}
      {data === undefined && error === undefined && <Loading what="the traffic" />}
      <MissingHistory missing={data?.view.missing} what="traffic figures" />
      {data !== undefined && data.view.missing === undefined && !hasRequests && (
        <div class="empty">
          <p>
            <strong>
              No {isLink ? `${by}s` : 'requests'} in the last {periods[period].name}.
            </strong>
          </p>
          {!isLink && empty}
        </div>
      )}
      {data !== undefined && hasRequests && <Traffic key={data.by} {...data} marks={marks} />}
      {service === undefined && hasRequests && by === 'all' && (
        <p class="hint">
          Each request counts once, where it enters. Requests that bypass a service’s load balancer are only
          under Services.
        </p>
      )}
      {by === 'connection' && (
        <p class="hint">
          A TCP connection through a local proxy counts when it ends, and as an error if it reached no
          instance.
        </p>
      )}
    </Section>
  );
}

interface Divided {
  readonly by: TrafficGrouping;
  readonly view: TrafficView;
}

function useTraffic(
  by: TrafficGrouping,
  { ms, everyMs }: Period,
  service: string | undefined,
): Poll<Divided> {
  return usePoll(
    async (signal) => {
      const filter = service === undefined ? { entryOnly: acrossServices.includes(by) } : { service };
      const view = await call('traffic.query', { by, since: Date.now() - ms, ...filter }, signal);
      return { by, view };
    },
    everyMs,
    [by, ms, service],
  );
}

const marksEveryMs = 5_000;
const mostMarks = 100;

function useMarks({ ms, everyMs }: Period, service: string | undefined): readonly ChartMark[] {
  const { data } = usePoll(
    (signal) => call('event.list', { kinds: markedKinds, since: Date.now() - ms, limit: mostMarks }, signal),
    Math.max(everyMs, marksEveryMs),
    [ms],
  );
  return useMemo(
    () => marksOf(data?.events ?? [], service === undefined ? {} : { service }),
    [data, service],
  );
}

/** The charts, and a table of the groups. A group that is chosen there has the charts for itself. */
function Traffic({ by, view, marks }: Divided & { marks: readonly ChartMark[] }): JSX.Element {
  const pointer = usePointerTime();
  const [only, setOnly] = useState<string>();
  const colors = useRef<LineColors>(new Map());
  colors.current = lineColors(view, colors.current);
  const shown = by === 'all' ? view.groups[0] : view.groups.find(({ name }) => name === only);
  const charts = useMemo(() => {
    const all = shown === undefined ? chartsOfGroups(view, colors.current) : chartsOfGroup(shown, view);
    return by === 'connection' ? connectionCharts(all) : all;
  }, [by, view, shown]);
  return (
    <>
      <div class="charts">
        {charts.map((group) => (
          <Chart
            key={group.title}
            group={group}
            from={view.since}
            to={view.until}
            pointer={pointer}
            marks={marks}
          />
        ))}
      </div>
      {by !== 'all' && (
        <TrafficTable
          by={by}
          view={view}
          colors={shown === undefined ? colors.current : undefined}
          only={shown?.name}
          onOnly={setOnly}
        />
      )}
    </>
  );
}

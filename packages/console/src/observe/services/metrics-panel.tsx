import type { ServiceView } from '@shoal/common';
import { cleanText, containerServices, ownMetrics, serviceMetric } from '@shoal/common/words';
import { Fragment, type JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { count } from '../../data/lib/format.js';
import { usePoll } from '../../data/lib/use-poll.js';
import { MissingHistory } from '../../ui/missing-history.js';
import { ErrorNotice } from '../../ui/notice.js';
import { Section } from '../../ui/page.js';
import { Segments } from '../../ui/segments.js';
import { Chart } from '../charts/chart.js';
import { usePointerTime } from '../charts/pointer.js';
import { ranges, readEveryMs } from '../charts/time-ranges.js';
import { lineLimit } from '../traffic/line-colors.js';
import { ContainersPanel } from './containers-panel.js';
import { metricChart, plainChart } from './metric-charts.js';
import { useNodeCharts } from './use-node-charts.js';

/** A service can have hundreds of metrics. */
const mostCharts = 6;

/** Charts of a service's containers, and of the metrics that it reports itself. Nothing if it has neither. */
export function MetricsPanel({ service }: { service: ServiceView }): JSX.Element {
  const nodes = service.nodes.slice(0, lineLimit).map(({ node }) => node);
  const { data: samples = [] } = usePoll(
    async (signal) => {
      const answers = await Promise.all(nodes.map((node) => call('stat.latest', { node }, signal)));
      return answers.flatMap((answer) => answer.nodes);
    },
    readEveryMs,
    [service.name, nodes.join()],
  );
  const names = ownMetrics(samples, service.name);
  const hasContainers = samples.some(({ values }) =>
    containerServices(Object.keys(values)).includes(service.name),
  );
  return (
    <Fragment key={service.name}>
      {hasContainers && <ContainersPanel service={service} nodes={nodes} />}
      {names.length > 0 && <Metrics service={service} nodes={nodes} names={names} />}
    </Fragment>
  );
}

interface MetricsProps {
  readonly service: ServiceView;
  /** Those that get a line. */
  readonly nodes: readonly string[];
  readonly names: readonly string[];
}

function Metrics({ service, nodes, names }: MetricsProps): JSX.Element {
  const [range, setRange] = useState<number>(ranges[0].value);
  const [search, setSearch] = useState('');
  const pointer = usePointerTime();
  const wanted = cleanText(search).toLowerCase();
  const chosen = (service.charts ?? []).filter(({ metric }) => names.includes(metric));
  const found = names.filter((name) => name.toLowerCase().includes(wanted)).slice(0, mostCharts);
  const shown = wanted === '' && chosen.length > 0 ? chosen : found.map(plainChart);
  const { data, error } = useNodeCharts(
    { nodes, metrics: shown.map(({ metric }) => serviceMetric(service.name, metric)), range },
    (series) => shown.map((chart) => metricChart(service.name, chart, nodes, series)),
  );
  return (
    <Section
      title="Metrics"
      class="metrics"
      aside={<Segments label="Time range" choices={ranges} value={range} onChange={setRange} />}
    >
      {(names.length > shown.length || search !== '') && (
        <search class="filters">
          <input
            type="search"
            class="grow"
            aria-label="Search metrics"
            placeholder="name of a metric"
            spellcheck={false}
            autocomplete="off"
            value={search}
            onInput={(event) => setSearch(event.currentTarget.value)}
          />
        </search>
      )}
      {error !== undefined && <ErrorNotice error={error} />}
      <MissingHistory missing={data?.missing} what="samples" />
      <div class="charts">
        {data?.groups.map((group) => (
          <Chart key={group.title} group={group} from={data.from} to={data.to} pointer={pointer} />
        ))}
      </div>
      {(shown.length < names.length || nodes.length < service.nodes.length) && (
        <p class="hint">
          Showing {shown.length} of {count(names.length, 'metric')}
          {nodes.length < service.nodes.length &&
            `, on the first ${nodes.length} of ${service.nodes.length} nodes`}
          . To list all: <code>shoal stats --service {service.name}</code>
        </p>
      )}
    </Section>
  );
}

import type { ServiceView } from '@shoal/common';
import { containerMetric } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { MissingHistory } from '../../ui/missing-history.js';
import { ErrorNotice } from '../../ui/notice.js';
import { Section } from '../../ui/page.js';
import { Segments } from '../../ui/segments.js';
import { Chart } from '../charts/chart.js';
import { chartedContainerMetrics } from '../charts/container-charts.js';
import { usePointerTime } from '../charts/pointer.js';
import { ranges } from '../charts/time-ranges.js';
import { serviceContainerCharts } from './metric-charts.js';
import { useNodeCharts } from './use-node-charts.js';

interface ContainersProps {
  readonly service: ServiceView;
  /** Those that get a line. */
  readonly nodes: readonly string[];
}

/** Charts of what a service's containers use. */
export function ContainersPanel({ service, nodes }: ContainersProps): JSX.Element {
  const [range, setRange] = useState<number>(ranges[0].value);
  const pointer = usePointerTime();
  const metrics = chartedContainerMetrics.map((name) => containerMetric(service.name, name));
  const { data, error } = useNodeCharts({ nodes, metrics, range }, (series) =>
    serviceContainerCharts(service.name, nodes, series),
  );
  return (
    <Section
      title="Containers"
      class="containers"
      aside={<Segments label="Time range of containers" choices={ranges} value={range} onChange={setRange} />}
    >
      {error !== undefined && <ErrorNotice error={error} />}
      <MissingHistory missing={data?.missing} what="samples" />
      {data?.groups.length === 0 && data.missing === undefined && (
        <p class="muted">No container ran in this time range.</p>
      )}
      <div class="charts">
        {data?.groups.map((group) => (
          <Chart key={group.title} group={group} from={data.from} to={data.to} pointer={pointer} />
        ))}
      </div>
      {nodes.length < service.nodes.length && (
        <p class="hint">
          Showing the first {nodes.length} of {service.nodes.length} nodes. To list all:{' '}
          <code>shoal stats --service {service.name}</code>
        </p>
      )}
    </Section>
  );
}

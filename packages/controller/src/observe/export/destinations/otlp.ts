import { ValueType } from '@opentelemetry/api';
import { ProtobufMetricsSerializer } from '@opentelemetry/otlp-transformer';
import { resourceFromAttributes } from '@opentelemetry/resources';
import {
  AggregationTemporality,
  DataPointType,
  type Histogram,
  type MetricData,
} from '@opentelemetry/sdk-metrics';
import type { LogLine } from '@shoal/common';
import type { Destination, Origin } from '@shoal/common/export';
import { deliver, hrTime, type OtlpTransport, otlpLogDestination, scope } from '@shoal/common/otlp';
import type { ExportSettings } from '../settings.js';
import type { Buckets, Metric, Point } from '../snapshot.js';
import { post } from './post.js';

function transportOf(settings: ExportSettings): OtlpTransport {
  return (request) => post(settings, request);
}

/** Sends lines by OTLP/HTTP. */
export function otlpLogs(settings: ExportSettings, origin: Origin): Destination<LogLine> {
  return otlpLogDestination(transportOf(settings), origin);
}

/** OTLP's buckets don't include the lower ones. */
function histogramOf({ buckets, sum, count }: Buckets): Histogram {
  const upTo = [...buckets.map(([, number]) => number), count];
  const counts = upTo.map((number, index) => number - (upTo[index - 1] ?? 0));
  return { buckets: { boundaries: buckets.map(([bound]) => bound), counts }, sum, count };
}

function metricData({ name, help, type }: Metric, points: readonly Point[]): MetricData {
  const common = {
    descriptor: { name, description: help, unit: '', valueType: ValueType.DOUBLE },
    aggregationTemporality: AggregationTemporality.CUMULATIVE,
  };
  const pointsWith = <T>(read: (value: Point['value']) => T) =>
    points.map(({ since, at, labels, value }) => ({
      startTime: hrTime(since),
      endTime: hrTime(at),
      attributes: labels,
      value: read(value),
    }));
  if (type === 'histogram') {
    const dataPoints = pointsWith((value) => histogramOf(value as Buckets));
    return { ...common, dataPointType: DataPointType.HISTOGRAM, dataPoints };
  }
  const dataPoints = pointsWith(Number);
  if (type === 'gauge') return { ...common, dataPointType: DataPointType.GAUGE, dataPoints };
  return { ...common, dataPointType: DataPointType.SUM, isMonotonic: true, dataPoints };
}

/** Sends metrics by OTLP/HTTP, with the names that they have in Prometheus. Ended series are left out. */
export function otlpMetrics(settings: ExportSettings, { cluster, controller }: Origin): Destination<Point> {
  const resource = resourceFromAttributes({
    'service.name': 'shoal',
    'service.instance.id': controller,
    'shoal.cluster': cluster.name,
    ...settings.labels,
  });
  return async (points, signal) => {
    const byMetric = new Map<Metric, Point[]>();
    for (const point of points.filter(({ isEnded }) => !isEnded))
      if (byMetric.get(point.metric)?.push(point) === undefined) byMetric.set(point.metric, [point]);
    const metrics = [...byMetric].map(([metric, own]) => metricData(metric, own));
    const body =
      ProtobufMetricsSerializer.serializeRequest({ resource, scopeMetrics: [{ scope, metrics }] }) ?? '';
    return deliver(transportOf(settings), { path: '/v1/metrics', body, signal }, points, (answer) => {
      const part = ProtobufMetricsSerializer.deserializeResponse(answer).partialSuccess;
      return [part?.rejectedDataPoints, part?.errorMessage];
    });
  };
}

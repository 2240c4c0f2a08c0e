import { type HrTime, ValueType } from '@opentelemetry/api';
import { ProtobufLogsSerializer, ProtobufMetricsSerializer } from '@opentelemetry/otlp-transformer';
import { type Resource, resourceFromAttributes } from '@opentelemetry/resources';
import type { ReadableLogRecord } from '@opentelemetry/sdk-logs';
import {
  AggregationTemporality,
  DataPointType,
  type Histogram,
  type MetricData,
} from '@opentelemetry/sdk-metrics';
import { type LogLine, version } from '@shoal/common';
import type { ExportSettings } from '../settings.js';
import type { Buckets, Metric, Point } from '../snapshot.js';
import type { Destination, Origin, Outcome } from './destination.js';
import { lineId, severityOf } from './line-facts.js';
import { type Post, post } from './post.js';
import { refusalOf } from './refusal.js';

const scope = { name: 'shoal', version };
const headers = { 'content-type': 'application/x-protobuf' };

/** Collectors pass requests on by gRPC, whose usual limit is 4 MiB, and add to them. */
const largestBody = 3 * 1024 * 1024;

/** OTLP forbids retrying any other status, even 500. */
const isRetried = (status: number): boolean => [429, 502, 503, 504].includes(status);
const hrTime = (ms: number): HrTime => [Math.floor(ms / 1000), Math.floor(ms % 1000) * 1_000_000];

/** `partOf` decodes a partial success: how many items were rejected, and why. They must not be sent again. */
async function deliver<T>(
  settings: ExportSettings,
  request: Omit<Post, 'headers'>,
  items: readonly T[],
  partOf: (body: Buffer) => readonly [rejected: number | undefined, why: string | undefined],
): Promise<Outcome<T>> {
  if (request.body.length > largestBody && items.length > 1) return { isTooLarge: true };
  const answer = await post(settings, { ...request, headers });
  const refusal = refusalOf(answer, items, isRetried);
  if (refusal !== undefined) return refusal;
  try {
    const [rejected = 0, why] = partOf(answer.body);
    const reason = answer.redact(why || 'the server gave no reason').slice(0, 300);
    return { dropped: Math.max(0, Math.min(rejected, items.length)), reason };
  } catch {
    // Some servers answer with JSON or text. The status alone then counts.
    return {};
  }
}

function logRecords(lines: readonly LogLine[], origin: Origin): ReadableLogRecord[] {
  const resources = new Map<string, Resource>();
  const hrTimeObserved = hrTime(Date.now());
  return lines.map((line) => {
    const { node, service, source, fields } = line;
    const key = `${node} ${service}`;
    const resource =
      resources.get(key) ??
      resourceFromAttributes({
        'service.name': service,
        // Loki makes a stream of each instance, and refuses lines that are far behind their stream's newest.
        'service.instance.id': node,
        'host.name': node,
        'shoal.cluster': origin.cluster.name,
      });
    resources.set(key, resource);
    return {
      hrTime: hrTime(line.at),
      hrTimeObserved,
      severityNumber: severityOf(line)?.otlp ?? 0,
      severityText: fields['level'] ?? '',
      body: line.line,
      resource,
      instrumentationScope: scope,
      // Several times faster than a spread with further keys.
      attributes: Object.assign({}, fields, {
        'shoal.source': source,
        'log.record.uid': lineId(line, origin),
      }),
      droppedAttributesCount: 0,
    };
  });
}

/** Sends lines by OTLP/HTTP. */
export function otlpLogs(settings: ExportSettings, origin: Origin): Destination<LogLine> {
  return async (lines, signal) => {
    const body = ProtobufLogsSerializer.serializeRequest(logRecords(lines, origin)) ?? '';
    return deliver(settings, { path: '/v1/logs', body, signal }, lines, (answer) => {
      const part = ProtobufLogsSerializer.deserializeResponse(answer).partialSuccess;
      return [part?.rejectedLogRecords, part?.errorMessage];
    });
  };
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
    return deliver(settings, { path: '/v1/metrics', body, signal }, points, (answer) => {
      const part = ProtobufMetricsSerializer.deserializeResponse(answer).partialSuccess;
      return [part?.rejectedDataPoints, part?.errorMessage];
    });
  };
}

import { type Destination, isTemporary, type Origin, refusalOf, wellFormed } from '@shoal/common/export';
import protobuf from 'protobufjs/minimal.js';
import { compress } from 'snappyjs';
import type { ExportSettings } from '../settings.js';
import type { Point } from '../snapshot.js';
import { post } from './post.js';

type Labels = Readonly<Record<string, string>>;

const headers = {
  'content-type': 'application/x-protobuf',
  'content-encoding': 'snappy',
  'x-prometheus-remote-write-version': '0.1.0',
};

const nested = (field: number): number => (field << 3) | 2;
const [valueTag, timeTag] = [(1 << 3) | 1, 2 << 3];

/** The series of a point as Prometheus names them; a histogram has several. */
function samplesOf({ metric: { name }, value }: Point): (readonly [Labels, number])[] {
  if (typeof value === 'number') return [[{ __name__: name }, value]];
  const bucket = (le: string, count: number) => [{ __name__: `${name}_bucket`, le }, count] as const;
  return [
    ...value.buckets.map(([bound, count]) => bucket(String(bound), count)),
    bucket('+Inf', value.count),
    [{ __name__: `${name}_sum` }, value.sum],
    [{ __name__: `${name}_count` }, value.count],
  ];
}

/** Encodes labels as fields of a time series. Most of them repeat within a request, so they are kept. */
function labelEncoder(): (name: string, value: string) => Uint8Array {
  const known = new Map<string, Map<string, Uint8Array>>();
  return (name, value) => {
    const ofName = known.get(name) ?? new Map<string, Uint8Array>();
    const found = ofName.get(value);
    if (found !== undefined) return found;
    const writer = protobuf.Writer.create().uint32(nested(1)).fork();
    const bytes = writer
      .uint32(nested(1))
      .string(name)
      .uint32(nested(2))
      .string(wellFormed(value))
      .ldelim()
      .finish();
    known.set(name, ofName.set(value, bytes));
    return bytes;
  };
}

function sampleField({ at, isEnded }: Point, value: number): Uint8Array {
  const writer = protobuf.Writer.create().uint32(nested(2)).fork().uint32(valueTag);
  // The stale marker is the NaN 0x7ff0000000000002, which a JavaScript number doesn't keep.
  if (isEnded) writer.fixed32(2).fixed32(0x7ff00000);
  else writer.double(value);
  return writer.uint32(timeTag).int64(at).ldelim().finish();
}

/** A `prometheus.WriteRequest`: time series (1) with labels (1), sorted by name, and samples (2). */
function writeRequest(points: readonly Point[], common: Labels, controller: string): Uint8Array {
  const labelField = labelEncoder();
  const writer = protobuf.Writer.create();
  for (const point of points) {
    // As if the agent were scraped. `controller` keeps the series of two leaders apart, which could arrive out of order.
    const isOfAgent = point.metric.name.startsWith('shoal_agent_');
    const target = isOfAgent && { job: 'shoal-agent', instance: point.labels['node'] ?? '', controller };
    for (const [own, value] of samplesOf(point)) {
      const labels: Labels = Object.assign({}, common, target, point.labels, own);
      const fields = Object.keys(labels)
        .sort()
        .map((name) => labelField(name, labels[name] ?? ''));
      writer.uint32(nested(1)).bytes(Buffer.concat([...fields, sampleField(point, value)]));
    }
  }
  return writer.finish();
}

/** Sends metrics by Prometheus remote write 1.0. */
export function remoteWrite(settings: ExportSettings, { cluster, controller }: Origin): Destination<Point> {
  const common = { job: 'shoal-controller', instance: controller, cluster: cluster.name, ...settings.labels };
  return async (points, signal) => {
    const body = compress(writeRequest(points, common, controller));
    const answer = await post(settings, { headers, body, signal });
    // Older versions of Prometheus answer this with 500, although it would never accept them.
    const isRetried = (status: number): boolean =>
      isTemporary(status) && !answer.body.includes('too old sample');
    return refusalOf(answer, points, isRetried) ?? {};
  };
}

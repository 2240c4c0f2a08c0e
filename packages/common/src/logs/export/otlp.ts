import type { HrTime } from '@opentelemetry/api';
import { ProtobufLogsSerializer } from '@opentelemetry/otlp-transformer';
import { type Resource, resourceFromAttributes } from '@opentelemetry/resources';
import type { ReadableLogRecord } from '@opentelemetry/sdk-logs';
import type { LogLine } from '../../api/views.js';
import { version } from '../../base/version.js';
import type { Answer, Destination, Origin, Outcome } from './destination.js';
import { lineId, severityOf } from './line-facts.js';
import { refusalOf } from './refusal.js';

/** A request of OTLP/HTTP, before compression. */
export interface OtlpRequest {
  /** Appended to the path of the collector's address. */
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array | string;
  readonly signal: AbortSignal;
}

/** Sends a request to a collector. Rejects without an answer. */
export type OtlpTransport = (request: OtlpRequest) => Promise<Answer>;

/** The instrumentation scope of all that Shoal sends. */
export const scope: { readonly name: string; readonly version: string } = { name: 'shoal', version };
const headers = { 'content-type': 'application/x-protobuf' };

/** Collectors pass requests on by gRPC, whose usual limit is 4 MiB, and add to them. */
const largestBody = 3 * 1024 * 1024;

/** OTLP forbids retrying any other status, even 500. */
const isRetried = (status: number): boolean => [429, 502, 503, 504].includes(status);

/** Converts ms since the epoch. */
export const hrTime = (ms: number): HrTime => [Math.floor(ms / 1000), Math.floor(ms % 1000) * 1_000_000];

/** `partOf` decodes a partial success: how many items were rejected, and why. They must not be sent again. */
export async function deliver<T>(
  post: OtlpTransport,
  request: Omit<OtlpRequest, 'headers'>,
  items: readonly T[],
  partOf: (body: Buffer) => readonly [rejected: number | undefined, why: string | undefined],
): Promise<Outcome<T>> {
  if (request.body.length > largestBody && items.length > 1) return { isTooLarge: true };
  const answer = await post({ ...request, headers });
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

function logRecords(lines: readonly LogLine[], origin: Pick<Origin, 'cluster'>): ReadableLogRecord[] {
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
export function otlpLogDestination(
  post: OtlpTransport,
  origin: Pick<Origin, 'cluster'>,
): Destination<LogLine> {
  return async (lines, signal) => {
    const body = ProtobufLogsSerializer.serializeRequest(logRecords(lines, origin)) ?? '';
    return deliver(post, { path: '/v1/logs', body, signal }, lines, (answer) => {
      const part = ProtobufLogsSerializer.deserializeResponse(answer).partialSuccess;
      return [part?.rejectedLogRecords, part?.errorMessage];
    });
  };
}

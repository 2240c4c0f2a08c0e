import { isIP } from 'node:net';
import { jsonObject, type LogLine } from '@shoal/common';
import {
  type Answer,
  type Destination,
  isSetupError,
  isTemporary,
  lineId,
  type Origin,
  type Outcome,
  refusalOf,
  wellFormed,
} from '@shoal/common/export';
import type { ExportSettings } from '../settings.js';
import { post } from './post.js';

interface ItemResult {
  readonly create?: {
    readonly status?: number;
    readonly error?: { readonly type?: string; readonly reason?: string };
  };
}

const query = { filter_path: 'items.*.status,items.*.error.type,items.*.error.reason' };
const alreadyStored = 409;

/**
 * A line with the field names of the Elastic Common Schema. The line's own fields are one list of `name=value`,
 * because arbitrary names would exceed the index's limit of fields, and their types would conflict.
 */
function documentOf({ node, service, source, at, line, fields }: LogLine, { cluster }: Origin): object {
  const text = (name: string) => fields[name] && wellFormed(fields[name]);
  const { status = '', client = '' } = fields;
  return {
    '@timestamp': new Date(at).toISOString(),
    message: wellFormed(line),
    'host.name': node,
    'service.name': service,
    'log.level': text('level'),
    'http.request.method': text('method'),
    'http.response.status_code': /^\d{3}$/.test(status) ? Number(status) : undefined,
    'url.path': text('path'),
    'client.ip': isIP(client) === 0 || client.includes('%') ? undefined : client,
    'shoal.cluster': cluster.name,
    'shoal.source': source,
    'shoal.fields': Object.entries(fields).map(([name, value]) => wellFormed(`${name}=${value}`)),
  };
}

/** A bulk request succeeds as a whole even if items fail. */
function outcomeOf({ body, redact }: Answer, lines: readonly LogLine[]): Outcome<LogLine> {
  const items = jsonObject(body.toString())?.['items'];
  if (!Array.isArray(items) || items.length !== lines.length)
    return { retry: lines, reason: "the server's answer is not one of the bulk API" };
  const retry: LogLine[] = [];
  let dropped = 0;
  let reason = '';
  for (const [index, line] of lines.entries()) {
    const { status = 500, error } = (items[index] as ItemResult | null)?.create ?? {};
    if (status < 300 || status === alreadyStored) continue;
    const isRetried = isTemporary(status) || isSetupError(status) || error?.type === 'index_closed_exception';
    if (isRetried) retry.push(line);
    else dropped += 1;
    if (reason === '' || (!isRetried && dropped === 1))
      reason = redact(`the server answered ${status}: ${error?.type}: ${error?.reason}`).slice(0, 300);
  }
  return { retry, dropped, reason };
}

/** Sends lines to the bulk API of Elasticsearch or OpenSearch. A line that is sent again is stored once. */
export function elasticsearchLogs(settings: ExportSettings, origin: Origin): Destination<LogLine> {
  const path = `/${settings.index ?? 'logs-shoal-default'}/_bulk`;
  const headers = { 'content-type': 'application/x-ndjson' };
  return async (lines, signal) => {
    const body = lines
      .map(
        (line) =>
          `{"create":{"_id":"${lineId(line, origin)}"}}\n${JSON.stringify(documentOf(line, origin))}\n`,
      )
      .join('');
    const answer = await post(settings, { path, query, headers, body, signal });
    return refusalOf(answer, lines) ?? outcomeOf(answer, lines);
  };
}

import type { LogLine } from './views.js';

/**
 * The short form of an access log line in JSON: status, method, path, duration and client, as in `200 GET /
 * 0.003 s ::1`, and the status of a gRPC call. Undefined for other lines. Imports nothing at run time, because the
 * console uses it in the browser.
 */
export function accessText({ line, fields }: Pick<LogLine, 'line' | 'fields'>): string | undefined {
  const { method, path, status, duration, client, grpcStatus = '' } = fields;
  if (!line.startsWith('{') || method === undefined || path === undefined || status === undefined)
    return undefined;
  const took = duration === undefined ? '' : `  ${seconds(duration)} s`;
  const grpc = /^\w+$/.test(grpcStatus) ? `  grpcStatus ${grpcStatus}` : '';
  return `${status} ${method} ${path}${took}${client === undefined ? '' : `  ${client}`}${grpc}`;
}

/** HAProxy logs seconds with an exponent: `2e-3`. */
function seconds(text: string): string {
  const value = Number(text);
  return /^[\d.]+e-?\d+$/i.test(text) && Number.isFinite(value) ? String(value) : text;
}

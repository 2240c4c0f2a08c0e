import type { LogLine } from '@shoal/common';
import type { Destination, Origin } from '@shoal/common/export';
import type { ExportSettings } from '../settings.js';
import type { Point } from '../snapshot.js';
import { elasticsearchLogs } from './elasticsearch.js';
import { syslogLogs } from './syslog.js';

// Libraries are loaded only when they are used, so that they don't delay the start of other controllers.

/** The destination of log lines. */
export async function logDestination(
  settings: ExportSettings,
  origin: Origin,
): Promise<Destination<LogLine>> {
  if (settings.kind === 'syslog') return syslogLogs(settings);
  if (settings.kind === 'elasticsearch') return elasticsearchLogs(settings, origin);
  return (await import('./otlp.js')).otlpLogs(settings, origin);
}

/** The destination of metrics. */
export async function metricDestination(
  settings: ExportSettings,
  origin: Origin,
): Promise<Destination<Point>> {
  if (settings.kind === 'otlp') return (await import('./otlp.js')).otlpMetrics(settings, origin);
  return (await import('./remote-write.js')).remoteWrite(settings, origin);
}

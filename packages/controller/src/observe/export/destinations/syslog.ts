import type { LogLine } from '@shoal/common';
import { type Destination, severityOf } from '@shoal/common/export';
import { formatSyslog } from '../../../base/syslog/format.js';
import { sendToSyslog } from '../../../base/syslog/transport.js';
import type { ExportSettings } from '../settings.js';

/** rsyslog accepts 8096 bytes by default. */
const longestMessage = 8000;
const informational = 6;

function messageOf(line: LogLine, facility: string): string {
  const { node: host, service: app, source: id, at, line: text } = line;
  const severity = severityOf(line)?.syslog ?? informational;
  const message = formatSyslog({ facility, severity, at, host, app, id, text });
  if (Buffer.byteLength(message) <= longestMessage) return message;
  return message.slice(0, new TextEncoder().encodeInto(message, new Uint8Array(longestMessage)).read);
}

/** Sends lines to a syslog server, with the node as host name, the service as app name and the source as MSGID. */
export function syslogLogs(settings: ExportSettings): Destination<LogLine> {
  const { facility = 'local0' } = settings;
  return async (lines, signal) => {
    await sendToSyslog(
      settings,
      lines.map((line) => messageOf(line, facility)),
      signal,
    );
    return {};
  };
}

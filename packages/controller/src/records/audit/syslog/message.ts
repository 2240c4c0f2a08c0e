import { type AuditEntry, unicodeEscape } from '@shoal/common';
import { formatSyslog } from '../../../base/syslog/format.js';

const severities = { refused: 4, failed: 4, ok: 5, started: 6 };
/** With the header, this fits the 8 KiB that rsyslog accepts by default. */
const longestJson = 7500;

/** Only printable ASCII, so that no server or terminal takes any of it as a command or a new line. */
function asciiJson(entry: AuditEntry): string {
  return JSON.stringify(entry).replace(/[^ -~]/g, unicodeEscape);
}

/** An entry as an RFC 5424 message. Its MSGID is the operation, and its text is the entry as JSON. */
export function syslogMessage(entry: AuditEntry, host: string, facility: string = 'audit'): string {
  let json = asciiJson(entry);
  if (json.length > longestJson) {
    const input = { truncated: JSON.stringify(entry.input ?? null).slice(0, 300) };
    json = asciiJson({ ...entry, input, outcome: entry.outcome.slice(0, 300) });
  }
  const severity = severities[entry.result];
  return formatSyslog({
    facility,
    severity,
    at: entry.at,
    host,
    app: 'shoal',
    id: entry.operation,
    text: json,
  });
}

import { facilities } from '../config/syslog-settings.js';

/** The parts of a syslog message. */
export interface SyslogFields {
  readonly facility: string;
  /** 0 (emergency) to 7 (debug). */
  readonly severity: number;
  /** ms since the epoch. */
  readonly at: number;
  readonly host: string;
  readonly app: string;
  readonly id: string;
  readonly text: string;
}

const headerField = (text: string, most: number): string =>
  text.replace(/[^!-~]/g, '_').slice(0, most) || '-';

/** A message in the format of RFC 5424. */
export function formatSyslog({ facility, severity, at, host, app, id, text }: SyslogFields): string {
  const priority = (facilities[facility] ?? 0) * 8 + severity;
  const time = new Date(at).toISOString();
  return `<${priority}>1 ${time} ${headerField(host, 255)} ${headerField(app, 48)} - ${headerField(id, 32)} - ${text}`;
}

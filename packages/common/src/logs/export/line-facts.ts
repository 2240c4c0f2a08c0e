import { hash } from 'node:crypto';
import type { LogLine } from '../../api/views.js';
import type { Origin } from './destination.js';

/** A level in the numbers of OpenTelemetry and of syslog. */
export interface Severity {
  readonly otlp: number;
  readonly syslog: number;
}

const levels: readonly (readonly [words: readonly string[], otlp: number, syslog: number])[] = [
  [['trace'], 1, 7],
  [['debug'], 5, 7],
  [['info', 'log'], 9, 6],
  [['notice'], 10, 5],
  [['warn', 'warning'], 13, 4],
  [['error', 'err'], 17, 3],
  [['crit', 'critical'], 18, 2],
  [['alert'], 19, 1],
  [['fatal'], 21, 2],
  [['emerg', 'panic'], 21, 0],
];
const severities = new Map(
  levels.flatMap(([words, otlp, syslog]) => words.map((word) => [word, { otlp, syslog }])),
);

/** The severity of a line; undefined if it has no known `level`. */
export function severityOf({ fields }: LogLine): Severity | undefined {
  return severities.get(fields['level']?.toLowerCase() ?? '');
}

/** Identifies a line, also on another controller. The time is included because cursors start again in new storage. */
export function lineId({ cursor, at }: LogLine, { cluster }: Pick<Origin, 'cluster'>): string {
  return hash('sha256', `${cluster.id} ${cursor} ${at}`, 'base64url').slice(0, 22);
}

/** Replaces halves of characters, which cutting a text can leave. Servers can reject a whole request for one. */
export function wellFormed(text: string): string {
  return text.replace(/\p{Surrogate}/gu, '\ufffd');
}

import { counted, lengthOfTime, noticeText, plainText } from '@shoal/common';
import type { AlertMessage, SentAlert } from './receiver.js';

/** Most alerts that a text lists. */
const listedAlerts = 20;
const longestLine = 1000;

/** The message in one short line. */
export function messageTitle({ cluster, alerts }: AlertMessage): string {
  const [first] = alerts;
  if (alerts.length === 1 && first !== undefined) {
    const word = first.endedAt === null ? '' : 'Resolved: ';
    return `[${cluster}] ${word}${plainText(first.text, 120)}`;
  }
  const active = alerts.filter(({ endedAt }) => endedAt === null).length;
  const counts = [
    ...(active > 0 ? [counted(active, 'alert')] : []),
    ...(alerts.length > active ? [`${alerts.length - active} resolved`] : []),
  ];
  return `[${cluster}] ${counts.join(', ')}`;
}

function alertLine(alert: SentAlert): string {
  const { at, endedAt, severity, text } = alert;
  if (endedAt !== null) {
    return `Resolved after ${lengthOfTime(endedAt - at)}: ${plainText(text, longestLine)}`;
  }
  const word = severity === 'critical' ? 'Problem' : severity === 'warning' ? 'Warning' : 'Info';
  return `${word}: ${plainText(noticeText(alert), longestLine)}`;
}

/** The message as text, with a line for each alert. */
export function messageText(message: AlertMessage): string {
  const { alerts, cluster, console } = message;
  const lines = alerts.slice(0, listedAlerts).map(alertLine);
  if (alerts.length > listedAlerts) lines.push(`and ${alerts.length - listedAlerts} more`);
  return [`Shoal cluster ${cluster}: ${console}`, ...lines].join('\n');
}

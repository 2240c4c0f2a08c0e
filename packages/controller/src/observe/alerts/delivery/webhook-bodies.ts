import { noticeText, plainText, sha256 } from '@shoal/common';
import type { WebhookFormat } from '../settings.js';
import { messageText } from './message-text.js';
import type { AlertMessage } from './receiver.js';

const formatsByHost: readonly (readonly [RegExp, WebhookFormat])[] = [
  [/\.(logic\.azure\.(com|us)|api\.powerplatform\.com|webhook\.office\.com)$/, 'teams'],
  [/^chat\.googleapis\.com$/, 'google-chat'],
  [/^(\w+\.)?discord(app)?\.com$/, 'discord'],
  [/^events(\.eu)?\.pagerduty\.com$/, 'pagerduty'],
];

/** The format of a webhook without one. */
export function formatOf(url: string): WebhookFormat {
  const { hostname, pathname } = new URL(url);
  // These addresses of Discord and PagerDuty take other bodies, and worked before there were formats.
  if (pathname.endsWith('/slack') || pathname.startsWith('/integration/')) return 'json';
  return formatsByHost.find(([host]) => host.test(hostname))?.[1] ?? 'json';
}

/** Changes what chats would interpret: links, mentions such as `<!channel>` and `@all`, and Markdown links. */
function chatText(text: string): string {
  return text
    .replaceAll('<', '‹')
    .replaceAll('>', '›')
    .replaceAll('](', '] (')
    .replaceAll(/@(?=\w)/g, '@\u2060');
}

function cut(text: string, longest: number): string {
  return text.length > longest ? `${text.slice(0, longest - 1).replace(/[\ud800-\udbff]$/, '')}…` : text;
}

/** The body of a request. In `json`, `text` is for chats, and the rest for programs. */
export function chatBody(format: Exclude<WebhookFormat, 'pagerduty'>, message: AlertMessage): object {
  const { cluster, console } = message;
  const text = chatText(messageText(message));
  // Google Chat refuses unknown fields.
  if (format === 'google-chat') return { text: cut(text, 4000) };
  if (format === 'discord') return { content: cut(text, 2000), allowed_mentions: { parse: [] } };
  const alerts = message.alerts.map((alert) => ({
    status: alert.endedAt === null ? 'active' : 'resolved',
    ...alert,
  }));
  if (format === 'json') return { text, cluster, console, alerts };
  // A workflow answers 202 to anything, but only posts cards. Workflows of users' own may read the other fields.
  const body = text.split('\n').map((line) => ({ type: 'TextBlock', text: line, wrap: true }));
  const content = { type: 'AdaptiveCard', version: '1.2', body, msteams: { width: 'Full' } };
  const attachments = [{ contentType: 'application/vnd.microsoft.card.adaptive', content }];
  return { text, cluster, console, alerts, type: 'message', attachments };
}

/** One event of PagerDuty's Events API v2 for each alert. Those of the same alert have the same key. */
export function pagerDutyEvents({ cluster, console, alerts }: AlertMessage, routingKey: string): object[] {
  return alerts.map((alert) => {
    const { code, subject, severity, at, endedAt } = alert;
    const key = {
      routing_key: routingKey,
      dedup_key: sha256(JSON.stringify([cluster, code, subject.kind, subject.name])),
    };
    if (endedAt !== null) return { ...key, event_action: 'resolve' };
    const summary = plainText(noticeText(alert), 1000);
    const payload = {
      summary,
      severity,
      source: cluster,
      class: code,
      timestamp: new Date(at).toISOString(),
    };
    return { ...key, event_action: 'trigger', payload, client: 'Shoal', client_url: console };
  });
}

import type { SilenceTarget } from '../api/views/alert-views.js';

/** Such as "disk-nearly-full of node web-1", or "all alerts of service shop". */
export function silencedAlerts({ node, service, alert = 'all alerts' }: SilenceTarget): string {
  const place = [service && `service ${service}`, node && `node ${node}`].filter(Boolean).join(' on ');
  return place === '' ? `${alert} everywhere` : `${alert} of ${place}`;
}

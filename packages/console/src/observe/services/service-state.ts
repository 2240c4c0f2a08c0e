import type { ServiceSummary, ServiceVerdict } from '@shoal/common';
import { compareNames } from '../../data/lib/names.js';

/** How much attention a service needs, most first. */
const urgency: readonly ServiceVerdict[] = [
  'down',
  'failing',
  'affected',
  'warning',
  'changing',
  'stopped',
  'unknown',
  'healthy',
  'empty',
];

/** Services with problems first, then by name. */
export function sortServices<Service extends Pick<ServiceSummary, 'name' | 'verdict'>>(
  services: readonly Service[],
): readonly Service[] {
  const rank = ({ verdict }: Service) => urgency.indexOf(verdict);
  return services.toSorted((a, b) => rank(a) - rank(b) || compareNames(a.name, b.name));
}

const otherWords = [
  'failing',
  'affected',
  'unknown',
  'draining',
  'unhealthy',
  'offline',
  'missing',
  'stopped',
];

/** `3 of 4 healthy, 1 offline` */
export function memberWords({ members, serving }: Pick<ServiceSummary, 'members' | 'serving'>): string {
  const total = Object.values(members).reduce((sum, number) => sum + number, 0);
  if (total === 0) return 'none';
  const counts = { ...members, ...serving };
  const { healthy = 0 } = serving;
  const others = otherWords.flatMap((word) => (counts[word] ? `${counts[word]} ${word}` : []));
  return [others.length === 0 ? `${healthy} healthy` : `${healthy} of ${total} healthy`, ...others].join(
    ', ',
  );
}

import {
  createNotice,
  type DrillResultView,
  type DrillView,
  lengthOfTime,
  type Notice,
  type NoticeCode,
} from '@shoal/common';

/** What is stored about the drills of one service, or of the controller. */
export interface DrillRecord extends Pick<DrillView, 'service' | 'verdict'> {
  readonly last: DrillResultView;
  /** When its first drill ended, ms since the epoch. */
  readonly firstAt: number;
}

const hourMs = 3_600_000;
/** The first drill leaves a new service an hour to get its data. One that has proved nothing is repeated sooner. */
const waitsMs = {
  first: hourMs,
  'not-tried': hourMs,
  'no-room': 24 * hourMs,
  failed: 24 * hourMs,
  restored: Infinity,
};

/** `seenAt`: since when it is known to have a backup. A time in the future is from a wrong clock. */
export function isDue(
  record: DrillRecord | undefined,
  seenAt: number,
  everyMs: number,
  now: number,
): boolean {
  const since = record?.last.at ?? seenAt;
  return since > now || now - since >= Math.min(everyMs, waitsMs[record?.last.outcome ?? 'first']);
}

/** A drill that shows nothing about the backups leaves the last verdict in place. */
export function withResult(
  service: string | null,
  record: DrillRecord | undefined,
  last: DrillResultView,
): DrillRecord {
  const verdict = last.outcome === 'restored' || last.outcome === 'failed' ? last : record?.verdict;
  return { service, last, firstAt: record?.firstAt ?? last.at, ...(verdict && { verdict }) };
}

/** What needs attention. `everyMs`: null without a schedule. */
export function drillNotices(records: readonly DrillRecord[], everyMs: number | null, now: number): Notice[] {
  return records.flatMap((record) => {
    const [code, text = ''] = problemOf(record, everyMs, now) ?? [];
    if (code === undefined) return [];
    const { service, last } = record;
    const subject =
      service === null
        ? ({ kind: 'controller', name: '' } as const)
        : ({ kind: 'service', name: service } as const);
    const command = `shoal backup drill ${service ?? '--controller'}`;
    const actions = [
      { code: 'drill', text: 'Fix the cause, and repeat the drill', command, link: '/backups' },
    ];
    return createNotice({ code, subject, text, at: last.at, actions });
  });
}

function problemOf(
  { service, last, verdict, firstAt }: DrillRecord,
  everyMs: number | null,
  now: number,
): [NoticeCode, string] | undefined {
  const backup = `The backup of ${service ?? 'the controller'}`;
  const reason = ({ text }: DrillResultView) => text.replace(/\.$/, '');
  if (verdict?.outcome === 'failed')
    return ['drill-failed', `${backup} failed its restore drill: ${reason(verdict)}`];
  if (last.outcome === 'no-room')
    return ['drill-no-room', `${backup} has no room for its restore drill: ${reason(last)}`];
  const ageMs = now - (verdict?.at ?? firstAt);
  return last.outcome === 'not-tried' && everyMs !== null && ageMs > 2 * everyMs
    ? ['drill-overdue', `${backup} hasn't been restored for ${lengthOfTime(ageMs)}: ${reason(last)}`]
    : undefined;
}

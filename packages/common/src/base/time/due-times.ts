import { Cron, CronDate } from 'croner';
import type { Schedule } from './schedule.js';

const hourMs = 3_600_000;

/**
 * The times of a schedule after `after` and up to `until`, in ms since the epoch. It leaves out the hour that is skipped
 * when summer time begins, as systemd does. It also leaves out the hour that occurs twice, because hosts may use either.
 */
export function* dueTimes(
  { minutes, hours, days, months, weekdays, isEitherDay }: Schedule,
  timezone: string,
  after: number,
  until: number,
): Generator<number> {
  const cron = new Cron([minutes, hours, days, months, weekdays].join(' '), {
    timezone,
    domAndDow: !isEitherDay,
  });
  const wallClock = (at: number) => new CronDate(new Date(at), timezone).getDate(true).getTime();
  for (let next = cron.nextRun(new Date(after)); next !== null && +next <= until; next = cron.nextRun(next)) {
    const at = next.getTime();
    const isRepeated = [at - hourMs, at + hourMs].map(wallClock).includes(wallClock(at));
    if (cron.match(next) && !isRepeated) yield at;
  }
}

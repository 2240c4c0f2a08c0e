import { lengthOfTime } from '@shoal/common/time-left';

const second = 1_000;
const minute = 60 * second;
const hour = 60 * minute;
const day = 24 * hour;

/** `12 s ago`, `5 min ago`, `in 3 h`, `just now`. Both times in ms since the epoch. */
export function relativeTime(at: number, now: number): string {
  const distance = Math.abs(now - at);
  if (distance < 5 * second) return 'just now';
  return at <= now ? `${duration(distance)} ago` : `in ${lengthOfTime(distance)}`;
}

/** `for 44 s`, `for a moment`: the time from `since` to `now`, both in ms since the epoch. */
export function lasting(since: number, now: number): string {
  return now - since < 5 * second ? 'for a moment' : `for ${duration(now - since)}`;
}

/** A duration in its largest unit: `12 s`, `5 min`, `3 h`, `4 d`. */
export function duration(ms: number): string {
  if (ms < minute) return `${Math.round(ms / second)} s`;
  if (ms < hour) return `${Math.round(ms / minute)} min`;
  if (ms < 2 * day) return `${Math.round(ms / hour)} h`;
  return `${Math.round(ms / day)} d`;
}

/** A time as in ISO 8601; undefined for an impossible one, which a node may have reported. */
export function isoTime(at: number): string | undefined {
  return new Date(at).toJSON() ?? undefined;
}

const absolute = new Intl.DateTimeFormat(undefined, { dateStyle: 'medium', timeStyle: 'long' });

/** Date, time and time zone, in the format of the browser's language. */
export function absoluteTime(at: number): string {
  return isoTime(at) === undefined ? 'an unknown time' : absolute.format(at);
}

/** `14:03`, or with its date if that isn't today: `Nov 20, 14:03`. Both times in ms since the epoch. */
export function hourAndMinute(at: number, now: number): string {
  const isToday = new Date(at).toDateString() === new Date(now).toDateString();
  const time = new Date(at).toLocaleTimeString('en-GB', { hour: '2-digit', minute: '2-digit' });
  if (isToday) return time;
  return `${new Date(at).toLocaleDateString('en-US', { month: 'short', day: 'numeric' })}, ${time}`;
}

/** `14:03:22.118` in the browser's time zone. */
export function clockTime(at: number): string {
  const date = new Date(at);
  const two = (value: number) => String(value).padStart(2, '0');
  const ms = String(date.getMilliseconds()).padStart(3, '0');
  return `${two(date.getHours())}:${two(date.getMinutes())}:${two(date.getSeconds())}.${ms}`;
}

const dayFormat = new Intl.DateTimeFormat('en-US', { month: 'short', day: 'numeric' });

/** `Nov 20`. */
export function dayAndMonth(date: Date): string {
  return dayFormat.format(date);
}

/** A point in a chart that covers `spanMs`: `14:03:20`, `Nov 20, 14:03`. */
export function momentInChart(at: number, spanMs: number): string {
  const date = new Date(at);
  const time = clockTime(at).slice(0, spanMs <= 2 * hour ? 8 : 5);
  return spanMs <= day ? time : `${dayAndMonth(date)}, ${time}`;
}

/** A label of a chart's time axis: `14:03`, or `Nov 20` if the chart covers several days. */
export function axisTime(at: number, spanMs: number): string {
  return spanMs <= 2 * day ? clockTime(at).slice(0, 5) : dayAndMonth(new Date(at));
}

/** A label of a time axis that can be zoomed to any span, with labels `tickMs` apart. */
export function tickTime(at: number, tickMs: number, spanMs: number): string {
  if (tickMs >= day) return dayAndMonth(new Date(at));
  const time = clockTime(at).slice(0, tickMs < second ? 12 : tickMs < minute ? 8 : 5);
  return spanMs > 2 * day ? `${dayAndMonth(new Date(at))}, ${time}` : time;
}

/** A text from the controller, with each `2026-11-20 14:03 UTC` in the browser's time zone: `Nov 20, 2026, 15:03`. */
export function withLocalTimes(text: string): string {
  return text.replace(
    /\b(\d{4}-\d\d-\d\d) (\d\d:\d\d(?::\d\d)?) UTC\b/g,
    (whole, date: string, time: string) => {
      const at = new Date(`${date}T${time}Z`);
      if (Number.isNaN(at.getTime())) return whole;
      return `${dayAndMonth(at)}, ${at.getFullYear()}, ${clockTime(at.getTime()).slice(0, time.length)}`;
    },
  );
}

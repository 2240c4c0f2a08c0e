import t from 'tap';
import { AnswerLog } from './answer-log.js';
import { RequestGroups } from './request-groups.js';
import { requestOfLine } from './request-of-line.js';
import { SlotCounts } from './slot-counts.js';

type Line = Readonly<Record<string, string | number>>;

const usual = { method: 'GET', path: '/a', status: 200, duration: 0.05, upstream: 'a:1', contentType: '' };
const times = (count: number, ...lines: Line[]): Line[] => Array<Line[]>(count).fill(lines).flat();
const left = (duration: number): Line => ({ status: '-1', ended: 'CD', duration });

/** `requests/errors` of a line each second. The service, the route and the backend must agree. */
function counted(lines: readonly Line[]): string {
  const [log, groups, slot] = [new AnswerLog(String), new RequestGroups(String), new SlotCounts()];
  for (const [second, line] of lines.entries()) {
    const text = JSON.stringify({ ...usual, ...line });
    const request = requestOfLine('json', text, { status: 'status', seconds: 'duration' }, 0);
    if (request) groups.count(log.add(request, (1_800_000_000 + second) * 1000), slot);
  }
  return [...new Set(slot.rows().map(([, , requests, errors]) => `${requests}/${errors}`))].join();
}

t.test('a request without a whole answer is an error, whatever its status', async (t) => {
  const lines: readonly Line[] = [
    { status: '-1', ended: 'SH' },
    { status: '009', upstreamStatus: '200', completed: 'OK' },
    { ended: 'SD' },
    { status: 206, contentType: 'video/mp4', contentLength: 900, upstreamBytes: 20, completed: 'OK' },
  ];
  for (const line of lines) t.equal(counted([line]), '1/1', JSON.stringify(line));
  t.equal(counted([{ ended: 'SD', contentType: 'text/event-stream' }]), '1/0', 'a stream may end');
  t.equal(counted([left(0.1), { status: '000', completed: '' }]), '2/0', 'a client may leave');
});

t.test("a client that gives up is an error only long after its route's usual time", async (t) => {
  t.equal(counted([...times(60, {}), ...times(3000, left(5))]), '3060/3000', 'however long the fault lasts');
  t.equal(counted([...times(60, { duration: 4 }), ...times(9, left(5))]), '69/0', 'a slow route');
  t.equal(counted([...times(25, {}), ...times(2000, {}, left(25))]), '4025/0', 'long polls');
  t.equal(counted(times(60, left(5))), '60/0', 'a route that was never served');
});

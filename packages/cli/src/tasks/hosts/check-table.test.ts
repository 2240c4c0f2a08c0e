import type { HostCheckView, HostFinding } from '@shoal/common';
import t from 'tap';
import { palette } from '../../terminal/output/text.js';
import { checkReport } from './check-table.js';

const paint = palette({});
const full = (text: string): HostFinding => ({
  topic: 'disk',
  status: 'problem',
  text,
  remedy: 'Free some space',
});

function host(name: string, ...problems: HostFinding[]): HostCheckView {
  return {
    name,
    site: 'default',
    ready: problems.length === 0,
    member: false,
    system: { name: 'Debian 12', format: 'deb', architecture: 'amd64' },
    controller: null,
    address: null,
    adoptable: [],
    findings: [{ topic: 'ssh', status: 'ok', text: 'It works', remedy: null }, ...problems],
  };
}

t.test('each host has a row, and equal problems are shown once', async (t) => {
  const report = checkReport(
    [{ ...host('a'), adoptable: ['nginx'] }, host('b', full('Full')), host('c', full('Full'))],
    paint,
  );
  t.match(report, /^b +ok( +-){3} +FAIL( +-){6} +Debian 12 amd64$/m);
  t.match(report, 'Problem: disk\n  b, c: Full\n    Free some space\n');
  t.match(report, 'shoal host adopt a\n1 of 3 hosts passed');
});

t.test('500 hosts fit on one screen, unless all is asked for', async (t) => {
  const hosts = Array.from({ length: 500 }, (_, n) =>
    host(`web-${n}`, ...(n < 100 ? [full(`${n} MiB`)] : [])),
  );
  const report = checkReport(hosts, paint);
  t.ok(report.split('\n').length < 24);
  t.match(report, /^web-100 and 399 more +ok/m);
  t.match(report, '92 more. To see all');
  t.match(checkReport(hosts, paint, true), 'web-99: 99 MiB');
});

t.test("a host's texts can't control the terminal", async (t) => {
  t.match(checkReport([host('a', full('\u001b[2J'))], paint), 'a: \\u001b[2J');
});

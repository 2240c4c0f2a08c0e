import t from 'tap';
import { failedAttempts } from './sealed-network.js';
import { confinedUser, failureOfUnit, sealedUnit, socketPaths, writablePaths } from './sealed-unit.js';

const unit = `[Service]
Type=exec
ExecStart=/opt/shop
ExecStop=-/bin/sh /etc/shop/stop.sh
User=app-shop
EnvironmentFile=/etc/shop/environment
RuntimeDirectory=shoal-app/shop
StateDirectory=shoal-app/shop
ReadWritePaths=/srv/uploads
ProtectSystem=strict

[Install]
WantedBy=multi-user.target
`;

t.test('a sealed unit writes only to copies, and has its own network and sockets', async (t) => {
  const copies = new Map(writablePaths(unit).map((path, index) => [path, `/copies/${index}`]));
  const formerFiles = new Map([['/etc/shop/environment', '/etc/shop/.old']]);
  const lines = sealedUnit(unit, {
    relayPid: 7,
    copies,
    formerFiles,
    sockets: ['/srv/db.sock', '/srv/uploads/own.sock'],
    yields: true,
  }).split('\n');
  const starting = (pattern: RegExp) => lines.filter((line) => pattern.test(line));
  t.same(starting(/^(StateDirectory|ReadWritePaths|ExecStop|WantedBy)=/), []);
  t.same(starting(/^(BindPaths|RuntimeDirectory|EnvironmentFile|Network\w+|InaccessiblePaths)=/), [
    'NetworkNamespacePath=/proc/7/ns/net',
    'InaccessiblePaths=-/srv/db.sock',
    'BindPaths=/run/%N:/run/shoal-app/shop',
    'BindPaths=/copies/0:/var/lib/shoal-app/shop',
    'BindPaths=/copies/1:/srv/uploads',
    'EnvironmentFile=/etc/shop/.old',
    'RuntimeDirectory=%N',
  ]);
});

t.test("a unit that could write elsewhere isn't confined", async (t) => {
  t.equal(confinedUser(unit), 'app-shop');
  for (const line of [
    'ProtectSystem=full',
    'ExecStartPre=-+/bin/true',
    'BindPaths=/srv',
    'LogsDirectory=shop',
    'User=root',
  ])
    t.equal(confinedUser(`${unit}${line}\n`), undefined, line);
  t.equal(confinedUser(unit.replace('User=app-shop', '')), undefined);
});

t.test("the host's sockets are found, except those that a copy's own /run hides", async (t) => {
  const rows = [
    '/run/a.sock',
    '/var/spool/postfix/public/pickup',
    '@abstract',
    '',
    '/var/spool/postfix/public/pickup',
  ];
  const table = rows.map((path) => `0000: 00000002 00000000 00010000 0001 01 123 ${path}\n`).join('');
  t.same(socketPaths(table), ['/var/spool/postfix/public/pickup']);
});

t.test('attempts to get out are counted for IPv4 and IPv6', async (t) => {
  const snmp =
    'Ip: InReceives OutNoRoutes\nIp: 50 1\nTcp: ActiveOpens AttemptFails\nTcp: 9 2\nUdp: NoPorts\nUdp: 4\n';
  t.equal(failedAttempts(`${snmp}Ip6InReceives   \t30\nIp6OutNoRoutes  \t8\n`), 15);
  t.equal(failedAttempts(''), 0);
});

t.test("a program that never ran hasn't failed", async (t) => {
  t.same([failureOfUnit('exit-code', 1), failureOfUnit('timeout', 15)], ['it exited with 1', 'it timed out']);
  for (const status of [0, 125, 226]) t.equal(failureOfUnit('exit-code', status), undefined);
});

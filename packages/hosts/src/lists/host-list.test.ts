import { t } from 'tap';
import { destinationOf } from '../ssh/target.js';
import { type ListOptions, parseHostList } from './host-list.js';

function read(text: string, options: ListOptions = {}): string[] {
  return parseHostList(text, options).map(
    (host) => `${host.name} ${destinationOf(host)} ${host.site ?? '-'}`,
  );
}

t.test("a spreadsheet's title, separators, empty rows and other columns are handled", async (t) => {
  const sheet =
    '\uFEFFsep=;\r\nServer;;;;\r\n"Rack 19;;\r\nHost name;IP address;SSH port;Site;Notes\r\nWEB-1;192.0.2.1 ;2222.0;berlin;"a; b\r\nc"\r\n;;;;\r\nweb-2;;;;19" #2\r\n';
  for (const separator of [';', ',', '\t']) {
    const warnings: string[] = [];
    const hosts = read(sheet.replaceAll(';', separator), {
      defaults: { user: 'ops' },
      onWarning: (text) => warnings.push(text),
    });
    t.strictSame(hosts, ['web-1 ops@192.0.2.1:2222 berlin', 'web-2 ops@web-2 -']);
    t.strictSame(warnings, ['the list: ignored columns: Notes']);
  }
});

t.test('columns give fingerprints and IPv6 addresses', async (t) => {
  const fingerprint = `SHA256:${'a'.repeat(43)}`;
  t.strictSame(parseHostList(`name,ssh,fingerprint\na,ops@[2001:db8::1]:22,256 ${fingerprint} a (ED25519)`), [
    { name: 'a', host: '2001:db8::1', user: 'ops', port: 22, fingerprint },
  ]);
});

t.test('a plain list has one host per line', async (t) => {
  t.strictSame(read('# new\nops@web-1:2222\n\nserver\nMy_Alias # old'), [
    'web-1 ops@web-1:2222 -',
    'server server -',
    'my-alias My_Alias -',
  ]);
});

t.test("an address manager's columns and prefixes give the address", async (t) => {
  for (const text of [
    'Name,IP Address\nweb-1,192.0.2.11/24',
    'Hostname,FQDN,IPv4,OS\nweb-1,web-1.corp.example,192.0.2.11,Debian',
    '#,name,ip,ipv4\n1,web-1,192.0.2.11,198.51.100.1',
    ';name;ip\n;web-1;192.0.2.11',
  ])
    t.strictSame(read(text), ['web-1 192.0.2.11 -'], text);
});

t.test("an inventory's comments and variables are no headings", async (t) => {
  for (const text of [
    '# Roles: proxy, server, database\n[proxy]\nweb-1',
    '; proxy, server\n; one, two\nweb-1',
    '# host, server, name\nall:\n  hosts: { web-1: {}, }',
    'web-1 # proxy, server',
    '[a]\nweb-1 roles=proxy,server\n[a:vars]\nmore=a,b',
    'all:\n  vars:\n    roles: [proxy, server, db]\n    more: [a, b]\n  hosts:\n    web-1:',
  ])
    t.strictSame(read(text), ['web-1 web-1 -'], text);
});

t.test('the group with the higher priority wins, and a jump host is reported', async (t) => {
  const text =
    '[a]\nweb-1\n[b]\nweb-1\n[a:vars]\nansible_group_priority=10\nansible_user=first\n' +
    '[b:vars]\nansible_user=second\nansible_ssh_args=-o ProxyJump=ops@jump.example';
  const warnings: string[] = [];
  t.strictSame(read(text, { onWarning: (one) => warnings.push(one) }), ['web-1 first@web-1 -']);
  t.match(warnings, [/ansible_ssh_args is ignored/]);
});

t.test('a variable in capitals and a Markdown fence are named', async (t) => {
  const warnings: string[] = [];
  read('[web]\nweb-1\n[web:vars]\nANSIBLE_USER=ops\nOther=1', { onWarning: (one) => warnings.push(one) });
  t.strictSame(warnings, ['the list: ANSIBLE_USER is ignored, as in Ansible. Write it in lowercase']);
  t.throws(() => read('```yaml\nall:\n  hosts:\n    web-1:\n```\n'), /remove the Markdown fence/);
});

const ini = `localhost ansible_connection=local
db_1 ansible_host=192.0.2.9 note="a # b" ansible_user='dba'
[edge]
web-[08:10:2]
lb-[a:b]:2200
[prod:children]
edge
[edge:vars]
ansible_user = ops
[prod:vars]
ansible_user=admin
shoal_site=berlin
[all:vars]
ansible_port=2222`;

const yaml = `# production
all:
  vars: { ansible_port: 2222, ansible_become_password: !vault abc }
  hosts:
    localhost: { ansible_connection: local }
    db_1: { ansible_host: 192.0.2.9, ansible_user: dba }
  children:
    prod:
      vars: { <<: { ansible_user: admin }, shoal_site: berlin }
      children:
        edge:
edge:
  vars: { ansible_user: ops }
  hosts:
    web-[08:10:2]:
    lb-[a:b]: { ansible_port: 2200 }`;

t.test("inventories have ranges and groups, and variables follow Ansible's precedence", async (t) => {
  const prod = [
    'web-08 ops@web-08:2222 berlin',
    'web-10 ops@web-10:2222 berlin',
    'lb-a ops@lb-a:2200 berlin',
    'lb-b ops@lb-b:2200 berlin',
  ];
  for (const text of [ini, yaml]) {
    t.strictSame(read(text), ['db-1 dba@192.0.2.9:2222 -', ...prod]);
    t.strictSame(read(text, { group: 'prod' }), prod);
    t.throws(() => read(text, { group: 'prd' }), { message: 'no group "prd"', hint: 'prod' });
  }
  const exported = {
    _meta: { hostvars: { a: { ansible_port: 2 } } },
    all: { children: ['web'] },
    web: { hosts: ['a'] },
  };
  t.strictSame(read(JSON.stringify(exported, null, 4)), ['a a:2 -']);
});

t.test('a bad list is refused with the place and the reason', async (t) => {
  for (const [text, message] of [
    ['', 'no hosts'],
    ['name;port\n', 'no hosts'],
    ['a,192.0.2.1', ':1: expected one host, or the headings'],
    ['name,port\na,0\nb,x', /2 problems\n {2}line 2: port.*\n {2}line 3: port/],
    ['name,port\na,1,2', ':2: expected 2 cells'],
    ['name,port\n"a,1', 'Quote Not Closed'],
    ['name,ip,address\n', 'two columns give the address'],
    ['name\na\nA', 'line 3: a: listed twice'],
    ['name,ip\na,192.0.2.1\nb,192.0.2.1:22', 'b: same address as a'],
    ['a:1\na:2', 'two ports'],
    ['-v', 'address: expected'],
    ['Name,IP\nweb-1,192.168.001.010', 'without leading zeros, found "192.168.001.010"'],
    ['a ansible_host=10.1.2', 'four numbers'],
    ['0x7f.0.0.1', 'four numbers'],
    ['name,ip\na,192.0.2.0/24', 'found "192.0.2.0/24"'],
    ['a ansible_user=-v', 'user: expected'],
    ['ops:secret@a', /without a password, found "ops:..."$/],
    ['a ansible_host="{{ ip }}"', 'found "{{ ip }}"'],
    ['a[3:1]', 'ascending range'],
    ['a[1:1001]', 'at most 1000'],
    ['a[0:999999][0:999999]', 'more than 50000 hosts'],
    ['a'.repeat(1_000_001), 'more than 1000000 characters'],
    ['[a]\nx\n[a:children]\nb\n[b:children]\na', 'contains itself'],
    ['a: &a\n  children: { b: *a }', 'contains itself'],
    ['all:\n  host: {}', 'found "host"'],
    ['all:\n  hosts: [secret', /at line 2, column \d+$/],
    ['plugin: aws_ec2', 'expected a mapping'],
    ['$ANSIBLE_VAULT;1.1;AES256', 'encrypted'],
  ] as const)
    t.throws(() => read(text), { reason: 'host-list-invalid', message }, String(message));
});

t.test("an inventory isn't taken for CSV if its groups are named like columns", async (t) => {
  const inventory = {
    _meta: { hostvars: {} },
    all: { children: ['ungrouped', 'server', 'edge'] },
    server: { hosts: ['192.0.2.21'] },
  };
  const texts = [0, 4, '\t'].map((indent) => JSON.stringify(inventory, undefined, indent));
  for (const text of [
    ...texts,
    `# Exported\n${texts[1]}`,
    '[server]\n192.0.2.21\n[web:children]\n\tserver\n',
    'server:\n  hosts:\n    192.0.2.21:\n',
  ])
    t.strictSame(
      parseHostList(text).map(({ host }) => host),
      ['192.0.2.21'],
      text,
    );
  t.throws(() => read(JSON.stringify(['server', 'web'], undefined, 2)), { message: /expected a mapping/ });
});

import t from 'tap';
import { maxServers, parseHaproxyServers, parseIdleConnections } from './haproxy-servers.js';

const head = '# pxname,svname,scur,status,last_chk,type,addr,';

t.test("HAProxy's servers are reported by address", async (t) => {
  const page = [
    head,
    'web,FRONTEND,9,OPEN,,0,,',
    'gw_80,s1,2,UP,L7OK,2,10.0.0.1:80,',
    'gw_80,s2,1,DOWN 1/2,"* L4CON, ""refused""",2,10.0.0.2:80,',
    'gw_80,s3,0,DRAIN,,2,[fd00::3]:80,',
    'gw_80,s4,0,MAINT,,2,127.0.0.1:80,',
    'gw_80,BACKEND,3,UP,,1,,',
    'gw_80_any,s1,3,no check,,2,10.0.0.1:80,',
    'gw_80_any,s2,0,no check,,2,10.0.0.2:80,',
    'gw_80_grpc,s2,0,UP,,2,10.0.0.2:80,',
    'primary.db_tcp5000,db_5432_1,0,DOWN,,2,10.0.0.4:5432,',
    'shoal_ready,agent,0,no check,,2,127.0.0.1:9899,',
    '',
  ];
  t.strictSame(parseHaproxyServers(page.join('\n')), {
    'server.10.0.0.1:80.connections': 5,
    'server.10.0.0.1:80.up': 1,
    'server.10.0.0.2:80.connections': 1,
    'server.10.0.0.2:80.up': 0,
    'server.[fd00::3]:80.connections': 0,
    'server.[fd00::3]:80.draining': 1,
  });
});

t.test('only some servers of a large pool are reported, and other pages are ignored', async (t) => {
  const lines = Array.from({ length: 500 }, (_, index) => `gw,s${index},0,UP,,2,10.0.0.${index}:80,`);
  const values = parseHaproxyServers([head, ...lines].join('\n')) ?? {};
  t.equal(Object.keys(values).length, 2 * maxServers);
  t.strictSame(parseHaproxyServers(`${head}\n,,,\n"\n`), {});
  for (const other of ['', '<html>', 'up 1']) t.equal(parseHaproxyServers(other), undefined);
});

t.test('idle connections are added up by address, unless some have none', async (t) => {
  const page = '# pxname,addr,srv_icur\na,h:80,2\na_any,h:80,1\na,0.0.0.0:0,0\nb,h:8080,4\nb,0.0.0.0:0,1\n';
  t.equal(parseIdleConnections(page, ['h:80']), 3);
  t.equal(parseIdleConnections(page, ['h:8080']), undefined);
  t.equal(parseIdleConnections('<html>', ['h:80']), undefined);
});

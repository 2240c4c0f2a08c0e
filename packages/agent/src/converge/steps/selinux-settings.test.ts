import t from 'tap';
import { selinuxChanges } from './selinux-settings.js';

const settings = {
  booleans: [
    'haproxy_connect_any            (off  ,  off)  Allow haproxy to connect any',
    'httpd_can_network_connect_db   (on   ,   on)  Allow httpd to can network connect db',
    'httpd_can_network_connect      (on   ,  off)  Allow httpd to can network connect',
  ],
  ports: [
    'http_cache_port_t              tcp      8080, 8118, 8123, 10001-10010',
    'http_cache_port_t              udp      3130',
    'http_port_t                    tcp      80, 81, 443, 488, 8008, 8009, 8443, 9000',
    'transproxy_port_t              tcp      8081',
  ],
  localPorts: ['ssh_port_t                     tcp      443'],
};
const portTypes = ['http_port_t', 'http_cache_port_t'];
const changes = (booleans: string[], ports: number[]) =>
  selinuxChanges({ type: 'selinux', id: 'x', booleans, ports, portTypes }, settings);

t.test('a boolean must be on now and after a reboot', async (t) => {
  const names = ['haproxy_connect_any', 'httpd_can_network_connect', 'httpd_can_network_connect_db'];
  t.strictSame(changes(names, []).booleans, [
    { name: 'haproxy_connect_any', now: 'off', saved: 'off' },
    { name: 'httpd_can_network_connect', now: 'on', saved: 'off' },
  ]);
  t.throws(() => changes(['httpd'], []), /has no boolean "httpd"/);
});

t.test('only ports without a suitable type get one', async (t) => {
  t.strictSame(changes([], [80, 8080, 8081, 3130]).ports, [
    { port: 8081, isDefined: true },
    { port: 3130, isDefined: false },
  ]);
});

t.test("a port that the administrator gave to another service isn't taken", async (t) => {
  t.throws(() => changes([], [443]), /port 443 has the SELinux type ssh_port_t.*semanage port -d/);
});

import type { Params } from '@shoal/common';
import t from 'tap';
import { freeGrant } from '../../trust/lease/lease-machine.js';
import { renderService } from '../render/render-service.js';
import { templateContext } from '../template/context.js';
import { oneService } from '../testing/one-service.test.support.js';

async function render(blueprint: string, params: Params, facts: Record<string, string>) {
  const [service] = oneService('web', blueprint, 1, params).services;
  if (service === undefined) throw new Error('no service');
  const node = { name: 'a', site: 'x', address: '192.0.2.1' };
  const context = templateContext(
    service,
    { node, facts, members: [], lease: freeGrant },
    {
      supervisor: 'systemd',
      directory: '/var/lib/shoal/agent/services/web',
      pools: { last: () => undefined, took: () => {}, usesPort: () => {} },
      sizeOf: () => 1,
      proxiesOn: () => [],
    },
  );
  return await renderService(service, context);
}

const balancer = { service: 'web', port: 8080 };
const pem = (kind: string) => `-----BEGIN ${kind}-----\nAAAA\n-----END ${kind}-----`;
const withTls = { ...balancer, tlsCertificate: pem('CERTIFICATE'), tlsKey: pem('PRIVATE KEY') };
const confined = { osFamily: 'redhat', selinux: 'enabled' };

t.test("on Red Hat's family, each service asks SELinux only for what it uses", async (t) => {
  const asked = async (name: string, params: Params, facts = confined) =>
    (await render(name, params, facts)).steps.flatMap((step) =>
      step.type === 'selinux' ? [...step.booleans, ...step.ports] : [],
    );
  const proxy = ['httpd_setrlimit', 'httpd_can_network_connect'];
  t.strictSame(await asked('nginx', { port: 8081 }), ['httpd_setrlimit', 8081]);
  t.strictSame(await asked('nginx', { upstreams: ['192.0.2.2:80'] }), [...proxy, 80]);
  t.strictSame(await asked('nginx-lb', { ...withTls, adminPort: 8404 }), [...proxy, 80, 8404, 443]);
  t.strictSame(await asked('haproxy', balancer), ['haproxy_connect_any']);
  t.strictSame(await asked('nginx', {}, { ...confined, selinux: 'disabled' }), []);
});

t.test("on Red Hat's family, nginx runs as nginx unless another user is set", async (t) => {
  const steps = async (name: string, params: Params) =>
    JSON.stringify((await render(name, params, confined)).steps);
  t.match(await steps('nginx', {}), 'user nginx;');
  t.match(await steps('nginx-lb', balancer), 'user nginx;');
  t.match(await steps('nginx', { user: 'shop' }), 'user shop;');
});

async function nginxConfig(blueprint: string, params: Params): Promise<string> {
  const config = (await render(blueprint, params, {})).steps.find(({ id }) => id === 'config');
  if (config?.type !== 'file') throw new Error('no configuration');
  return config.content;
}

t.test("nginx leaves the limits and map sizes in the host's own files alone", async (t) => {
  const params = { keepExistingSites: true };
  t.notMatch(await nginxConfig('nginx', params), /shoal_limited|limit_conn|shoal_client_rate/);
  const config = await nginxConfig('nginx', { ...params, protection: { mode: 'dry-run' } });
  t.ok(config.indexOf('map $shoal_limited') > config.indexOf('include /etc/nginx/sites-enabled'));
});

t.test('the plain keys of maps fit the 32-byte buckets that nginx uses on some processors', async (t) => {
  for (const config of [await nginxConfig('nginx', {}), await nginxConfig('nginx-lb', balancer)]) {
    const maps = config.match(/^ +map [^}]*(\S\}[^}]*)*\}/gm) ?? [];
    t.ok(maps.length > 0);
    t.notMatch(maps.join('\n'), /^ +[^\s~"#]{15}/m);
  }
});

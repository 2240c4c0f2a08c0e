import t from 'tap';
import { parse } from 'yaml';
import { AgentConfig } from './agent-config.js';

const settings = {
  name: '007',
  site: 'true',
  controller: '[fd00::1]:9898',
  token: 'new',
  isControllerHost: false,
};
const expected = {
  node: { name: '007', site: 'true' },
  cluster: { controller: '[fd00::1]:9898', token: 'new' },
};

t.test('values stay text in any kind of empty file', async (t) => {
  for (const text of ['', '# a comment\n', '---\n', '{}', '\ufeffnode:\r\ncluster:\r\n']) {
    t.strictSame(parse(new AgentConfig(text).with(settings)), expected, JSON.stringify(text));
  }
});

t.test('behind NAT, the public address is announced, unless another one is set', async (t) => {
  const announced = (text: string, isControllerHost = false) =>
    parse(new AgentConfig(text).with({ ...settings, isControllerHost, publicAddress: '203.0.113.7' })).gossip
      .advertise;
  t.equal(announced(''), '203.0.113.7:9896');
  t.equal(announced('', true), '203.0.113.7:9895');
  t.equal(announced('gossip: { advertise: "web.example:19896" }'), 'web.example:19896');
});

t.test('other settings and comments are kept', async (t) => {
  const config = new AgentConfig('# ours\ndataDir: /srv/a\ncluster: { controller: old, tokenFile: /old }\n');
  t.match(config, { dataDir: '/srv/a', hasCluster: true });
  t.match(config.with(settings), /^# ours\n/);
  t.strictSame(parse(config.with(settings)), { ...expected, dataDir: '/srv/a' });
});

t.test('beside a controller the agent gets another gossip port, unless it has one', async (t) => {
  const listen = (text: string) =>
    parse(new AgentConfig(text).with({ ...settings, isControllerHost: true })).gossip.listen;
  t.equal(listen(''), '0.0.0.0:9895');
  t.equal(listen('gossip: { listen: "10.0.0.1:7000" }'), '10.0.0.1:7000');
});

t.test('an invalid file is refused without quoting it', async (t) => {
  for (const text of ['token: "secret', '- secret', 'a: 1\na: secret']) {
    t.throws(() => new AgentConfig(text), { message: /^\S+ is invalid in line \d$/ });
  }
});

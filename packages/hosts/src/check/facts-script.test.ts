import { createHash } from 'node:crypto';
import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { installedPackage, runBelow } from '../ssh/scripts.test.support.js';
import { parseFacts } from './facts.js';
import { configurationScript } from './facts-script.js';

t.test("an identity is found in the agent's own dataDir", async (t) => {
  const identity = { clusterId: 'theirs', clusterName: 'shop', node: 'web' };
  const root = t.testdir({
    etc: { shoal: { 'agent.yaml': 'dataDir: "my data" # moved\n' } },
    'my data': { 'identity.json': JSON.stringify(identity, null, 2) },
  });
  t.same(parseFacts(runBelow(root, configurationScript).stdout).identity, identity);
});

t.test(
  "only configuration that differs from its package is the host's own",
  { skip: needs('dpkg') },
  async (t) => {
    const checksum = (algorithm: string) => createHash(algorithm).update('as packaged').digest('hex');
    const root = t.testdir({
      dpkg: {
        status: `${installedPackage('nginx-common')}Conffiles:\n /etc/nginx/nginx.conf ${checksum('md5')}\n`,
      },
      etc: {
        nginx: { 'nginx.conf': 'as packaged', 'sites-enabled': { 'my shop': 'server {}' } },
        haproxy: { 'haproxy.cfg': 'edited' },
      },
    });
    const redHat = `dpkg() { return 127; }; rpm() { echo ${checksum('sha256')}; }`;
    for (const system of ['', redHat])
      t.equal(
        runBelow(root, `${system}\n${configurationScript}`).stdout,
        'configured ./etc/nginx/sites-enabled/my shop\nconfigured ./etc/haproxy/haproxy.cfg\n',
      );
  },
);

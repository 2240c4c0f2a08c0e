import { type NodeView, orderParams } from '@shoal/common';
import t from 'tap';
import { packagesOf } from './upgrade.test.support.js';
import { upgradeKind } from './upgrade-kind.js';

t.test('nodes without packages for their architecture, and newer nodes, are skipped', async (t) => {
  const packages = packagesOf('2.0.0').filter(({ architecture }) => architecture === 'amd64');
  const params = orderParams({ id: 'a', action: 'install', version: '2.0.0', seconds: 60, packages });
  const skip = (agentVersion: string, arch: string, osFamily?: string) =>
    upgradeKind.skip?.({ agentVersion, facts: { arch, osFamily } } as unknown as NodeView, params);
  t.equal(skip('1.0.0', 'x64'), undefined);
  t.match(skip('1.0.0', 'arm64'), 'shoal upgrade add shoal_2.0.0_arm64.deb shoal-agent_2.0.0_arm64.deb');
  t.match(skip('1.0.0', 'x64', 'redhat'), 'dnf upgrade ./shoal-*.rpm');
  t.match(skip('10.0.0', 'x64'), 'newer version');
});

import type { Principal } from '@shoal/common';
import t from 'tap';
import { MemoryStore } from '../../base/store/memory-store.js';
import { NodeCertificates } from './node-certificates.js';

const used = (serial: string): Principal => ({
  kind: 'node',
  clusterId: 'c',
  name: 'a',
  serial,
  notAfter: 1,
});

t.test(
  "a removal revokes all certificates that the node used, but not those of the name's last owner",
  async (t) => {
    const certificates = new NodeCertificates(new MemoryStore());
    const serials = ['renamed', 'first', 'renewed'];
    for (const serial of serials) certificates.connected(used(serial));
    certificates.track({
      name: 'c',
      site: 'default',
      enrolledAt: 1,
      agentVersion: '1',
      formerNames: [{ name: 'a', until: 1 }],
      certificates: [used('renamed')],
    });
    await certificates.revoke('a');
    await certificates.load();
    t.same(
      serials.filter((serial) => certificates.isRevoked(serial)),
      ['first', 'renewed'],
    );
  },
);

import { needs } from '@shoal/common/testing/needs';
import { test } from 'tap';
import { withNodes } from './made-up-cluster.js';
import { madeUpNode } from './made-up-nodes.js';
import { visit } from './visit.js';

test("a node's page shows the warning of a service", { skip: needs('chromium') }, async (t) => {
  const node = madeUpNode('db-1', 'porto', ['db']);
  const services = node.services.map((service) => ({ ...service, warning: 'the database is read-only' }));
  const { page } = await visit(t, withNodes([{ ...node, services }]), '/nodes/db-1');
  t.equal(
    await page.locator('.services .finding-warning').textContent(),
    'Warning: the database is read-only',
  );
});

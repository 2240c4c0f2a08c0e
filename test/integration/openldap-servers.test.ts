import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { nodesNeed, pythonOnNodes } from './python.js';

t.test('real servers keep their data and credentials', { skip: needs('slapd', ...nodesNeed) }, async (t) => {
  const { status, stderr } = pythonOnNodes('openldap-servers.py', 'openldap');
  t.equal(status, 0, stderr);
});

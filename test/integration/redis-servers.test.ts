import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { nodesNeed, pythonOnNodes } from './python.js';

t.test(
  "Redis refuses another service's node, changes its password wherever the primary is, and reports being cut off",
  { skip: needs('redis-server', ...nodesNeed) },
  async (t) => {
    const { status, stderr } = pythonOnNodes('redis-servers.py', 'redis');
    t.equal(status, 0, stderr);
  },
);

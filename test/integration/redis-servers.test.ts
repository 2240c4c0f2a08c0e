import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { nodesNeed, pythonOnNodes } from './python.js';

t.test(
  "Redis's password changes wherever the primary is, and a replica reports that it is cut off",
  { skip: needs('redis-server', ...nodesNeed) },
  async (t) => {
    const { status, stderr } = pythonOnNodes('redis-servers.py', 'redis');
    t.equal(status, 0, stderr);
  },
);

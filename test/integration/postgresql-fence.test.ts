import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { nodesNeed, pythonOnNodes } from './python.js';

t.test(
  "a former primary of PostgreSQL can't take the lead from its successor",
  { skip: needs('patroni', 'etcd', ...nodesNeed) },
  async (t) => {
    const { status, stderr } = pythonOnNodes('postgresql-fence.py', 'postgresql');
    t.equal(status, 0, stderr);
  },
);

import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { nodesNeed, pythonOnNodes } from './python.js';

t.test(
  'nodes with real Syncthing keep their files',
  { skip: needs('syncthing', ...nodesNeed) },
  async (t) => {
    const { status, stderr } = pythonOnNodes('files-nodes.py', 'files');
    t.equal(status, 0, stderr);
  },
);

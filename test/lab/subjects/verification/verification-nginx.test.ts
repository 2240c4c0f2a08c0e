import t from 'tap';
import { tryChanges } from './verification-changes.js';
import { nginx } from './verification-subjects.js';

t.test('bad changes are caught, and harmless ones pass', (t) => tryChanges(t, nginx, 0));

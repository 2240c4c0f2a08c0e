import t from 'tap';
import { tryChanges } from './verification-changes.js';
import { nginx } from './verification-subjects.js';

// Bad and harmless changes of nginx behind HAProxy, busy and idle. It runs a third of the cases; with SHOAL_LAB_ALL=1
// SHOAL_LAB_TIMEOUT=3000, all.

t.test('bad changes are caught, and harmless ones pass', (t) => tryChanges(t, nginx, 0));

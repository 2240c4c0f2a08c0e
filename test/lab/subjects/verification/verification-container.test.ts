import t from 'tap';
import { tryChanges } from './verification-changes.js';
import { container } from './verification-subjects.js';

// Bad and harmless changes of a container behind HAProxy, busy and idle. It runs a third of the cases; with
// SHOAL_LAB_ALL=1 SHOAL_LAB_TIMEOUT=3000, all.

t.test('bad changes are caught, and harmless ones pass', (t) => tryChanges(t, container, 2));

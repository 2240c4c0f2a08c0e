import t from 'tap';
import { tryChanges } from './verification-changes.js';
import { caddy } from './verification-subjects.js';

t.test('bad changes are caught, and harmless ones pass', (t) => tryChanges(t, caddy, 1));

import t from 'tap';
import { tryChanges } from './truth-changes.js';
import { caddy } from './truth-subjects.js';

t.test('bad changes are caught, and harmless ones pass', (t) => tryChanges(t, caddy, 1));

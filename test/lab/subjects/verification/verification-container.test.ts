import t from 'tap';
import { tryChanges } from './verification-changes.js';
import { container } from './verification-subjects.js';

t.test('bad changes are caught, and harmless ones pass', (t) => tryChanges(t, container, 2));

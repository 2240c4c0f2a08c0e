import { testFaults } from '../testing/simulation/test-faults.test.support.js';

// The moments between those of engine-faults.test.ts, above all each write to a journal or to the state.

await testFaults({ failure: ['record'], 'newer manifest': ['record', 'file'], crash: ['record', 'command'] });

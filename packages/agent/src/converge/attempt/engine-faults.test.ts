import { testFaults } from '../testing/simulation/test-faults.test.support.js';

// Every trigger meets a failure, a newer manifest and a crash at everything that it does to the host.

await testFaults({
  failure: ['command', 'file', 'health'],
  'newer manifest': ['command', 'health', 'announcement'],
  crash: ['result', 'file', 'health', 'announcement'],
});

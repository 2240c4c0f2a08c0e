import t from 'tap';
import { groups } from './blueprint-cases.js';
import { testBlueprints } from './each-blueprint.js';
import { oldestHost } from './oldest-host.js';

// The blueprints for data on the oldest supported system: applied, changed and rebooted, or refused by the plan.

await testBlueprints(t, oldestHost, groups.data);

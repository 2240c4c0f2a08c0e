import t from 'tap';
import { groups } from './blueprint-cases.js';
import { testBlueprints } from './each-blueprint.js';
import { oldestHost } from './oldest-host.js';

await testBlueprints(t, oldestHost, groups.data);

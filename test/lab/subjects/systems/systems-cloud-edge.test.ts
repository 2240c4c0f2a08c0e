import t from 'tap';
import { ensureCloudLayers } from '../../machine/cloud-layer.js';
import { casePackages, groups } from './blueprint-cases.js';
import { testBlueprints } from './each-blueprint.js';

// The blueprints for the edge on a cloud image: applied, changed and rebooted, or refused by the plan.

await testBlueprints(t, { layers: () => ensureCloudLayers(casePackages) }, groups.edge);

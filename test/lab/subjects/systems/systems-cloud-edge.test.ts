import t from 'tap';
import { ensureCloudLayers } from '../../machine/cloud-layer.js';
import { casePackages, groups } from './blueprint-cases.js';
import { testBlueprints } from './each-blueprint.js';

await testBlueprints(t, { layers: () => ensureCloudLayers(casePackages) }, groups.edge);

import t from 'tap';
import { lastRelease } from '../../cluster/released-packages.js';
import { upgradeFrom } from './released-cluster.js';

await upgradeFrom(t, {
  version: '0.3.0',
  commit: lastRelease,
  databaseAddress: { address: 'db', via: 'proxy' },
  hasBackups: true,
  steps: [],
  stops: [],
  restarts: ['db'],
});

import t from 'tap';
import { releaseBeforeLast } from '../../cluster/released-packages.js';
import { upgradeFrom } from './released-cluster.js';

await upgradeFrom(t, {
  version: '0.2.0',
  commit: releaseBeforeLast,
  databaseAddress: { address: 'db' },
  hasBackups: false,
  restarts: ['db', 'feeds', 'news'],
  steps: ['old-logs', 'host-updates', 'git-rights', 'health-port', 'no-backup', 'stop-signal', 'health-host'],
  stops: ['old-logs'],
});

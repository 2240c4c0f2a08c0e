import { byController } from '../../base/callers/actor.js';
import type { Operations } from '../../base/callers/operations.js';
import { feature } from '../../records/feature/feature.js';
import { DatabaseLogins, type DatabaseLoginsDeps, databasesKey } from './database-logins.js';
import { disableAction } from './removed-databases.js';

interface Deps extends Omit<DatabaseLoginsDeps, 'disable'> {
  readonly operations: () => Operations;
}

export const databases = feature({
  name: 'databases',
  storeKeys: [databasesKey],
  open(deps: Deps) {
    const logins = new DatabaseLogins({
      ...deps,
      // As an operation, it gets an audit record.
      async disable({ service, name }) {
        const input = { name: service, action: disableAction, parameters: { database: name } };
        await deps
          .operations()
          .call('service.run', input, { ...byController, role: 'operator' }, new AbortController().signal);
      },
    });
    return { parts: {}, serving: logins, notices: () => logins.notices() };
  },
});

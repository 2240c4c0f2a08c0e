import { type Manifest, type ServiceChangeState, serviceHash } from '@shoal/common';
import t from 'tap';
import { withRefusal } from './refusal.js';

t.test('a rejected offer fails only the services whose change it would have begun', async (t) => {
  const manifest = { services: ['same', 'busy', 'new'].map((name) => ({ name })) } as unknown as Manifest;
  const services: ServiceChangeState[] = [
    { service: 'same', runningHash: serviceHash(manifest.services[0]), state: 'IDLE' },
    { service: 'busy', runningHash: 'old', state: 'GATING' },
  ];
  const offer = { manifest, hash: 'h', revision: 5, attempt: 7 };
  const parts = [
    { ...offer, attempt: 6, except: ['new'] },
    { ...offer, revision: 4, only: ['new'] },
  ];
  const { changes } = withRefusal(
    { changes: { services } },
    { ...offer, parts, step: 'lease', message: 'no lease' },
  );
  t.strictSame(changes?.services?.slice(0, 2), services);
  t.match(changes?.services?.[2], {
    ...{ service: 'new', runningHash: 'none', failedHash: serviceHash(manifest.services[2]) },
    ...{ failedRevision: 4, failedAttempt: 7, failure: { step: 'lease' } },
  });
});

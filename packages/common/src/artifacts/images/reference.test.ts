import t from 'tap';
import { formatImageReference, parseImageReference } from './reference.js';

const digest = `sha256:${'a'.repeat(64)}`;

t.test('short names are completed as Docker does', async (t) => {
  const names = {
    nginx: 'docker.io/library/nginx:latest',
    'nginx:1.27-alpine': 'docker.io/library/nginx:1.27-alpine',
    'index.docker.io/nginx': 'docker.io/library/nginx:latest',
    'traefik/whoami': 'docker.io/traefik/whoami:latest',
    'localhost/app:1': 'localhost/app:1',
    'registry:5000/team/my__app': 'registry:5000/team/my__app:latest',
    '[::1]:5000/app:2': '[::1]:5000/app:2',
    [`quay.io/app@${digest}`]: `quay.io/app@${digest}`,
    [`quay.io/app:1@${digest}`]: `quay.io/app:1@${digest}`,
  };
  for (const [given, full] of Object.entries(names)) {
    const reference = parseImageReference(given);
    t.equal(reference && formatImageReference(reference), full);
  }
});

t.test('other texts are refused', async (t) => {
  const texts = [
    '',
    'Nginx',
    '-rm',
    'a b',
    'a\n',
    'app:',
    'a//b',
    'a/../b',
    'https://quay.io/app',
    'a@sha256:1',
  ];
  for (const text of [...texts, 'a'.repeat(256)])
    t.equal(parseImageReference(text), undefined, text.slice(0, 20));
});

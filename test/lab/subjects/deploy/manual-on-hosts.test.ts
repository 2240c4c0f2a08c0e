import { t } from 'tap';
import { testPage } from '../../../manual/test-pages.js';

// Unlike manual-examples, this also runs the commands that need running services, such as curl.

for (const name of ['deploy', 'load-balancing', 'static-sites', 'tasks'])
  t.test(name, { timeout: 600_000 }, (t) => testPage(t, `docs/guides/${name}.md`, '--hosts'));

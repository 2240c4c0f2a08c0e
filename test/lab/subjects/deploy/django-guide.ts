import type { Test } from 'tap';
import { procedure } from '../../cluster/procedure.js';
import { ensureDependencies } from './frameworks.js';
import { GuideScene, type Layout } from './guide-scene.js';

const page = 'guides/django.md';

/** Adds the tests of a project from `startproject`, with gunicorn, Celery, PostgreSQL and Redis behind HAProxy. */
export async function followDjangoGuide(t: Test, layouts: readonly Layout[]): Promise<void> {
  const wheels = await ensureDependencies('django');
  const setup = `/usr/bin/python3 -m venv .venv
. .venv/bin/activate
pip install --no-compile --no-index --find-links '${wheels}' -r requirements.txt
mkdir new
(cd new && django-admin startproject shop . && django-admin startapp orders)
tar -cC new . | tar -x --skip-old-files
rm -r new
echo 'INSTALLED_APPS += ["orders"]' >> shop/settings.py
python manage.py makemigrations
cat >> shop/settings.py <<'END'
${procedure('Prepare the project', {}, page)('DEBUG')}END`;
  const indented = (script: string) => script.replace(/^(?=.)/gm, ' '.repeat(10));
  const edits = {
    [indented('python3 -m venv .venv\n.venv/bin/pip install -r requirements.txt\n')]: indented(
      procedure('Release faster', {}, page)('venv').replace('set -e\n', ''),
    ),
  };
  const binds = { '/etc/xdg/pip': wheels };
  const scene = await GuideScene.follow(
    t,
    { framework: 'django', page, setup, binds, edits, orderPath: '/orders' },
    layouts,
  );

  t.test('no job was lost', async (t) => {
    const count = async (filter: string) => {
      const code = `print("count", Order.objects.filter(${filter}).count())`;
      return Number(
        /^count (\d+)/m.exec(await scene.shell(`shoal task run shop manage -- shell -c '${code}'`))?.[1],
      );
    };
    await scene.cluster.lab.waitFor(async () => (await count('shipped=False')) === 0, {
      what: 'all jobs to be done',
      timeoutMs: 90_000,
    });
    const done = await count('shipped=True');
    t.ok(done > 0);
    t.equal(done, scene.orders);
    t.comment(`${done} of ${scene.orders} jobs were done`);
  });

  t.test('a management command runs', async (t) => {
    t.match(await scene.shell(procedure('Run a management command', {}, page)('shoal')), 'Superuser created');
  });
}

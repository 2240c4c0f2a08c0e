import type { TaskRunView } from '@shoal/common';
import t from 'tap';
import { procedure } from '../../cluster/procedure.js';
import { ApplicationScene, timeout } from './application-scene.js';

// Debian's Redmine on two nodes, by the guide for Rails.

const page = 'guides/rails.md';
const scene = await ApplicationScene.start(t, 'redmine');
const rails = (code: string) => scene.shell(`shoal task run redmine rails -- runner - <<'END'\n${code}\nEND`);
const migration = (number: number, body: string) =>
  scene.save(
    `db/migrate/2099010100000${number}_step${number}.rb`,
    `class Step${number} < ActiveRecord::Migration[6.1]\n  def up\n    ${body}\n  end\nend\n`,
  );

const lastTrial = async () =>
  (await scene.cluster.ask<TaskRunView[]>('task', 'runs', 'redmine', 'migrate'))[0]?.trial;

/** Posts a form with the token of the page that has it. */
async function submit(host: 'web-1' | 'web-2', from: string, to: string, fields: string): Promise<string> {
  const [, token] = /name="csrf-token" content="([^"]+)"/.exec(await scene.curl(host, from)) ?? [];
  return scene.curl(host, to, `--form-string 'authenticity_token=${token}' ${fields}`);
}

t.test('it works at the first deploy', { bail: true, timeout }, async (t) => {
  await scene.locally(procedure('Get the application', {}, page)('dpkg'));
  await scene.locally(procedure('Get the application', {}, page)('admin_password'));
  await scene.shell(`printf first-2209 | (${procedure('Deploy it', {}, page)('secret set')})`);
  await scene.deploy(t, page, 'redmine');
  t.match(await scene.shell(procedure('Deploy it', {}, page)('load_default_data')), 'data loaded');
});

t.test('a login holds on both nodes, and an attachment reaches the other', { timeout }, async (t) => {
  const logIn = (password: string) =>
    submit('web-1', '/login', '/login', `-F username=admin -F password=${password}`);
  t.match(await logIn('admin'), /^200.*Invalid user or password/s);
  t.match(await logIn('first-2209'), /^302/);
  const password =
    '-F password=first-2209 -F new_password=sesame-7731 -F new_password_confirmation=sesame-7731';
  t.match(await submit('web-2', '/my/password', '/my/password', password), /^302/);
  t.match(await scene.curl('edge', '/my/account'), /^200.*Logged in as/s);
  const project = "-F 'project[name]=Shop' -F 'project[identifier]=shop'";
  t.match(await submit('web-1', '/projects/new', '/projects', project), /^302/);
  const file = "-F 'attachments[1][file]=@Gemfile.local'";
  t.match(await submit('web-1', '/projects/shop/files/new', '/projects/shop/files', file), /^302/);
  const read = () => scene.curl('web-2', '/attachments/download/1/Gemfile.local');
  await scene.until('the attachment', async () => (await read()).startsWith('200'));
  t.match(await read(), "gem 'puma'");
});

t.test('the console works on a terminal and in a pipe', { timeout }, async (t) => {
  const block = procedure('Open a console', {}, page);
  t.match(await scene.shell(block('runner')), /^\d+$/m);
  const screen = await scene.onTerminal(block('console'), 'irb', 'puts Project.first.name * 2\rexit\r');
  t.match(screen, /ShopShop.*succeeded/s);
});

t.test('a release with a migration fails no request, and keeps the attachment', { timeout }, async (t) => {
  migration(1, 'add_column :projects, :motto, :string');
  const initializer =
    "Rails.application.routes.prepend { get '/boom', to: proc { Project.find_by!(missing: 1) } }\n";
  scene.save('config/initializers/boom.rb', initializer);
  const { code, text, failed, sent } = await scene.release(page, '/login');
  if (!t.same([code, failed], [0, 0])) t.comment(text);
  t.comment(`${failed} of ${sent} requests failed`);
  t.match(await rails('puts Project.column_names.last'), /^motto$/m);
  t.match(await lastTrial(), { outcome: 'passed', text: 'the old and the new release' });
  t.comment(`the trial added ${(await lastTrial())?.durationMs} ms`);
  t.match(await scene.curl('web-1', '/attachments/download/1/Gemfile.local'), /^200.*gem 'puma'/s);
  t.notMatch(await scene.shell('shoal status'), "can't write");
});

t.test('an exception is one log entry', { timeout }, async (t) => {
  t.match(await scene.curl('edge', '/boom'), /^500/);
  const entries = await scene.logged('redmine', 'StatementInvalid');
  t.equal(entries.length, 1);
  t.match(entries[0], /UndefinedColumn.*boom\.rb/s);
});

t.test('a failed migration shows its error, also before its successful lines', { timeout }, async (t) => {
  migration(2, '40.times { |n| say "row #{n}" }; execute "SELECT * FROM missing"');
  const { code, text, failed } = await scene.release(page, '/login');
  t.comment(text);
  t.same([code !== 0, failed], [true, 0]);
  t.match(text, /^failed on web-.*relation "missing" does not exist/ms);
  t.match(await lastTrial(), { outcome: 'failed' });
  await scene.locally('rm db/migrate/*_step2.rb');
});

t.test('a migration that breaks the site stops before the real data changes', { timeout }, async (t) => {
  migration(3, 'rename_table :news, :articles');
  const { code, text, failed } = await scene.release(page, '/');
  t.same([code, failed], [7, 0]);
  t.match(text, "the new release doesn't work afterwards");
  t.match(await rails('puts News.count'), /^0$/m);
  await scene.locally('rm db/migrate/*_step3.rb');
});

t.test('a migration that changes rows passes, and changes them once', { timeout }, async (t) => {
  migration(4, `execute "UPDATE projects SET name = name || '!'"`);
  t.has(await scene.release(page, '/'), { code: 0, failed: 0 });
  t.match(await lastTrial(), { outcome: 'passed' });
  t.match(await rails('puts Project.first.name'), /^Shop!$/m);
});

t.test(
  'a release that writes outside of its paths is refused, with path and parameter',
  { timeout },
  async (t) => {
    scene.save('config/initializers/stamp.rb', "File.write(Rails.root.join('public/stamp.txt'), 'x')\n");
    const { code, text, failed } = await scene.release(page, '/login');
    t.comment(text);
    t.same([code !== 0, failed], [true, 0]);
    t.match(text, /can't write to public\/stamp.txt in its release.*scratchPaths/);
    t.match(await scene.curl('edge', '/my/account'), /^200/);
  },
);

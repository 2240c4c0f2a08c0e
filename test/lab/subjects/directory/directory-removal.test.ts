import t from 'tap';
import { filesSubject, uploads } from './directory-files-subject.js';
import { DirectoryLab } from './directory-lab.js';
import { openldapSubject, suffix } from './directory-openldap-subject.js';

// The blueprints openldap and files keep their data through a removal, a new first node and an emptied folder.

t.setTimeout(900_000);
const nodes = ['n1', 'n2'];
const directory = await DirectoryLab.start(nodes);
const { lab } = directory.cluster;
const [n1, n2] = [lab.host('n1'), lab.host('n2')];
const [ldap, files] = [openldapSubject(directory), filesSubject(directory)];
t.teardown(async () => {
  if (!t.passing())
    console.error(await directory.journals('openldap-*'), await directory.journals('files-*'));
  await directory.cluster.destroy();
});

const both = (on: string[], params: string[] = []) => [ldap.spec(on, params), files.spec(on)];
const listing = async (host: typeof n1): Promise<string> => (await host.exec(['ls', uploads])).stdout;

t.test('a new first node gets the data of a service that was removed', { bail: true }, async (t) => {
  await directory.apply(both(['n2']));
  const ann = `cn=ann,${suffix}`;
  await ldap.change('n2', `dn: ${ann}\nobjectClass: person\nsn: Ann\n\n`);
  await ldap.change('n2', `dn: cn=staff,${suffix}\nobjectClass: groupOfNames\nmember: ${ann}\n\n`);
  await n2.exec(`cd ${uploads} && touch a b c`);
  await directory.apply([{ ...ldap.spec(nodes), services: '{}' }]);
  await directory.apply(both(nodes, ['memberOf: true']));
  await ldap.settled(nodes);
  await files.settled(nodes);
  t.same(await ldap.values('n1', '(sn=Ann)', 'memberOf'), [`cn=staff,${suffix}`]);
  t.equal(await listing(n1), 'a\nb\nc\n');
});

t.test('an emptied folder is reported, and filled again', async (t) => {
  await n1.exec(`cd ${uploads} && rm -r ./*`);
  await directory.notice(/was emptied/);
  await n1.exec('files-folders rejoin uploads');
  await files.settled(nodes);
  t.same([await listing(n1), await listing(n2)], ['a\nb\nc\n', 'a\nb\nc\n']);
});

t.test('the status shows the age of their backups', async (t) => {
  for (const service of ['ldap', 'folders'])
    t.match(await directory.backupLine(service), /\d+[sm].* ago, only on its host; /);
  t.comment((await directory.cluster.shoal(['status'])).stdout);
});

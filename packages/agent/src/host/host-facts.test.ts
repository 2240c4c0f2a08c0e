import t from 'tap';
import { familyOf, parseOsRelease } from './host-facts.js';

t.test('a distribution belongs to the family that it names, or that it is like', async (t) => {
  const family = (text: string) => familyOf(parseOsRelease(text));
  t.equal(family('ID="rocky"\nID_LIKE="rhel centos fedora"\n'), 'redhat');
  t.equal(family('ID="ol"\nID_LIKE="fedora"\n'), 'redhat');
  t.equal(family('ID=fedora\n'), 'redhat');
  t.equal(family('ID=ubuntu\nID_LIKE=debian\n'), 'debian');
  t.equal(family('ID="opensuse-leap"\nID_LIKE="suse opensuse"\n'), 'other');
  t.equal(family(''), 'other');
});

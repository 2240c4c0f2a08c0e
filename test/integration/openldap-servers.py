"""The blueprint openldap with real servers. Run by openldap-servers.test.ts."""

import json
import shutil
import unittest
from pathlib import Path
from urllib.parse import quote

from peer_nodes import ENVIRONMENT, HOSTNAME, Node, OnNodes, run

SUFFIX = "dc=example,dc=org"
ADMIN = f"cn=admin,{SUFFIX}"
# Of the password "secret".
SSHA = "{SSHA}tCNGqyJLk/uvKpCa4vga5GB2gWoxMjM0NTY3OA=="
BCRYPT = "$2b$08$abcdefghijklmnopqrstuuKxCcvB7KZ7.BpDoK0bh6qM7Dl1/xiJa"
PBKDF2 = "{PBKDF2-SHA256}10000$MTIzNDU2NzgxMjM0NTY3OA$eWf5ci5d3yrniVEdN1X1T/JyPQHtMmBxWWYzPtUw0yY"
OLD_ADMIN = f"""dn: {ADMIN}
objectClass: simpleSecurityObject
objectClass: organizationalRole
cn: admin
userPassword: {SSHA}

"""


def person(name, *lines):
    own = [f"dn: uid={name},{SUFFIX}", "objectClass: inetOrgPerson", f"cn: {name}", f"sn: {name}"]
    return "\n".join([*own, *lines, "", ""])


class Server(Node):
    def __init__(self, root, name, address):
        super().__init__(root, name, address)
        self.home, runtime = self.root / "home", Path(f"/run/openldap-{address}")
        self.data, self.socket = self.home / "data", f"ldapi://{quote(f'{runtime}/ldapi', safe='')}"
        for folder in (self.home, runtime):
            folder.mkdir()
            shutil.chown(folder, "openldap", "openldap")
        names = {"service": address, "node": name, "address": address, "hostname": HOSTNAME}
        ports = {"listenPort": 3890, "tlsPort": 6360, "healthPort": 8000, "peerPort": 8001}
        more = {"home": str(self.home), "suffix": SUFFIX, "replication": True, "maxLag": "20s"}
        self.write("settings.json", names | ports | more | {"replicationPort": 8002})
        backups = {"backupDirectory": str(self.root), "backupsKept": 1, "restore": "ask"}
        self.write("jobs.json", {"cleaner": {}, "compareEvery": "1h"} | backups)
        self.write("reader.json", True)
        self.write("writer.json", "for Keycloak")
        self.set_readers("for applications")
        self.define()

    def set_readers(self, *passwords):
        self.write("admin.json", {"digest": passwords[0], "password": "from the spec", "readers": passwords})

    def define(self, **changes):
        schemas = {"standardSchemas": ["cosine", "nis", "inetorgperson"], "schemas": {}}
        access = ["to attrs=userPassword by anonymous auth by * none", "to * by users read"]
        more = {"suffix": SUFFIX, "indexes": {}, "access": access, "sizeLimit": 500, "maxGigabytes": 1}
        self.write("definition.json", schemas | more | changes)

    def start(self):
        super().start("run-monitor", "run-server")

    def load(self, text, *options):
        return self.command("import", "-", *options, input=text)

    def ldap(self, program, *args, **options):
        return run(program, "-QY", "EXTERNAL", "-H", self.socket, *args, **options)

    def values(self, attribute, where="(objectClass=*)"):
        found = self.ldap("ldapsearch", "-LLL", "-b", SUFFIX, where, attribute).stdout.splitlines()
        return sorted(line.partition(": ")[2] for line in found if line.startswith(f"{attribute}:"))

    def as_user(self, program, dn, password, *args):
        url, trust = f"ldaps://{self.address}:6360", {"LDAPTLS_CACERT": str(self.root / "ca.pem")}
        environment = {"PATH": ENVIRONMENT["PATH"]} | trust
        return run(program, "-xH", url, "-D", dn, "-w", password, *args, env=environment)

    def admits(self, dn, password):
        return self.as_user("ldapwhoami", dn, password).returncode == 0


class OnServers(OnNodes):
    def started(self, *names, **definition):
        servers = [self.add(Server, name) for name in names]
        for server in servers:
            server.define(**definition)
            self.deploy(server, *servers)
            self.healthy(server)
        return servers

    def deploy(self, server, *spec):
        """The blueprint's last steps."""
        self.announce(*spec)
        if server.command("has-data").returncode:
            self.succeeds(server.command("prepare"))
        server.start()
        self.announce(*spec)


class Imports(OnServers):
    def test_the_administrator_only_has_the_password_of_the_spec(self):
        (server,) = self.started("a")
        output = self.succeeds(server.load(OLD_ADMIN.replace("dn: cn=admin", "dn: CN=Admin")))
        self.assertFalse(server.admits(ADMIN, "secret"))
        self.assertRegex(output, "CN=Admin.*userPassword.*adminPassword")
        self.assertEqual(server.values("userPassword"), [])
        self.succeeds(server.ldap("ldapdelete", ADMIN))
        self.succeeds(server.ldap("ldapadd", input=OLD_ADMIN))
        self.assertFalse(server.admits(ADMIN, "secret"), "also if the entry already has one")
        self.assertTrue(server.admits(ADMIN, "from the spec"))

    def test_the_reader_sees_entries_but_no_passwords_and_changes_nothing(self):
        (server,) = self.started("a")
        self.succeeds(server.load(person("ann", f"userPassword: {SSHA}")))
        reader = ("cn=reader", "for applications")
        found = self.succeeds(server.as_user("ldapsearch", *reader, "-b", SUFFIX, "(uid=ann)"))
        self.assertIn("sn: ann", found)
        self.assertNotIn("userPassword", found)
        deletion = server.as_user("ldapdelete", *reader, f"uid=ann,{SUFFIX}")
        self.assertIn("Insufficient access", deletion.stdout)
        self.assertFalse(server.admits("cn=reader", "from the spec"))

    def test_the_writer_adds_and_changes_people_but_deletes_none_and_reads_no_password(self):
        (server,) = self.started("a")
        writer, ann = ("cn=writer", "for Keycloak"), f"uid=ann,{SUFFIX}"

        def change(text):
            file = self.root / "change.ldif"
            file.write_text(text)
            return server.as_user("ldapmodify", *writer, "-a", "-f", file)

        self.succeeds(change(person("ann")))
        self.succeeds(server.as_user("ldappasswd", *writer, "-s", "secret", ann))
        self.assertTrue(server.admits(ann, "secret"))
        self.assertNotIn("userPassword", self.succeeds(server.as_user("ldapsearch", *writer, "-b", ann)))
        self.succeeds(
            change(f"dn: {ann}\nchangetype: modify\nadd: pwdStartTime\npwdStartTime: 20991231000000Z\n")
        )
        self.assertFalse(server.admits(ann, "secret"))
        group = f"dn: cn=admins,{SUFFIX}\nobjectClass: groupOfNames\ncn: admins\nmember: {ann}\n"
        for refused in (change(group), server.as_user("ldapdelete", *writer, ann)):
            self.assertIn("Insufficient access", refused.stdout)

    def test_all_servers_accept_a_new_password_of_the_reader_once_one_has_it(self):
        first, second = servers = self.started("a", "b")
        first.set_readers("new", "spare")
        self.until(lambda: first.health("/provided/new").startswith("200"))
        for password in ("new", "spare", "for applications"):
            self.assertTrue(all(one.admits("cn=reader", password) for one in servers), password)
        found = first.as_user("ldapsearch", "cn=reader", "new", "-b", "cn=reader")
        self.assertNotIn("userPassword", found.stdout)
        second.set_readers("new")
        self.until(lambda: not any(one.admits("cn=reader", "for applications") for one in servers))
        self.assertTrue(second.admits("cn=reader", "spare"))

    def test_passwords_that_the_server_cannot_check_are_refused_by_name(self):
        (server,) = self.started("a")
        bad = {"pbkdf2": PBKDF2, "bcrypt": f"{{BCRYPT}}{BCRYPT}", "bare": BCRYPT, "sasl": "{SASL}ann"}
        bad |= {"apache": "{CRYPT}$apr1$salt$VEpBc9VHGUKwI9.yg13Iu0", "braces": "{hunter2}secret"}
        good = {"plain": "secret", "crypt": f"{{CRYPT}}{BCRYPT}", "lower": SSHA.replace("SSHA", "ssha")}
        for scheme in "SHA SSHA MD5 SMD5 SHA256 SSHA256 SHA384 SSHA384 SHA512 SSHA512 ARGON2".split():
            modules = ["-o", "module-load=argon2" if scheme == "ARGON2" else "module-load=pw-sha2"]
            good[scheme] = run("slappasswd", *modules, "-nh", f"{{{scheme}}}", "-s", "secret").stdout
        text = "".join(person(name, f"userPassword: {value}") for name, value in (bad | good).items())

        def named(output):
            self.assertNotRegex(output, "hunter2|abcdefgh|MTIzNDU2")
            return {name for name in bad | good if f"uid={name}," in output}

        refusal = self.refused(server.load(text))
        self.assertEqual(named(refusal), set(bad))
        self.assertRegex(refusal, r"line 5: uid=pbkdf2,.*\{PBKDF2-SHA256\}")
        self.assertIn("can't check: 6", refusal)
        self.assertEqual(server.values("uid"), [])
        self.assertEqual(named(self.succeeds(server.load(text, "--accept-unusable-passwords"))), set(bad))
        self.assertEqual(
            {one for one in bad | good if server.admits(f"uid={one},{SUFFIX}", "secret")}, set(good)
        )
        self.succeeds(server.command("export", self.root / "backup"))
        restored = self.succeeds(server.command("restore", self.root / "backup", "--yes"))
        self.assertEqual(named(restored), set(bad), "a restore only reports them")

    def test_bookkeeping_of_other_servers_is_left_out_but_a_lock_is_not(self):
        (server,) = self.started("a")
        uuid, password = "7f0c1c52-0a51-4a55-9d57-1c0f5f6f2a01", f"userPassword: {SSHA}"
        opendj = ["pwdChangedTime: 20240101120000.123Z", "ds-sync-hist: dn:0000018cc4e5c0001a2b00000001:add"]
        opendj += [f"entryUUID: {uuid}", "creatorsName: cn=Directory Manager,cn=Root DNs,cn=config"]
        text = person("dj", *opendj) + person(
            "ns", password, "nsUniqueId: 1", "nsAccountLock: false", opendj[0]
        )
        output = self.succeeds(server.load(text))
        self.assertRegex(output, r"ds-sync-hist \(1\)")
        self.assertEqual(server.values("entryUUID", "(uid=dj)"), [uuid])
        locks = (
            "ds-pwp-account-disabled: true",
            "nsAccountLock: TRUE",
            "pwdAccountLockedTime: 000001010000Z",
        )
        for number, lock in enumerate(locks):
            self.succeeds(server.load(person(f"gone{number}", lock, password)))
            self.assertFalse(
                server.admits(f"uid=gone{number},{SUFFIX}", "secret"), "without a passwordPolicy"
            )
        self.assertTrue(server.admits(f"uid=ns,{SUFFIX}", "secret"))
        self.assertIn("unknown attribute shoeSize", self.refused(server.load(person("x", "shoeSize: 9"))))

    def test_the_output_of_ldapsearch_is_read_unless_the_search_failed(self):
        (server,) = self.started("a")
        self.succeeds(server.load(person("ann") + person("bob") + person("eve")))
        for options in ([], ["-L"], ["-LLL"], ["-E", "pr=2/noprompt"], ["-E", "pr=2/noprompt", "*", "+"]):
            found = server.ldap("ldapsearch", "-b", SUFFIX, *options[:2], "(uid=*)", *options[2:]).stdout
            self.assertIn("3 unchanged", self.succeeds(server.load(found)), options)
        cut = server.ldap("ldapsearch", "-b", SUFFIX, "-z", "2", "(uid=*)").stdout
        self.assertRegex(self.refused(server.load(cut)), "result 4.*incomplete")

    def test_member_of_follows_the_groups_on_all_servers_and_is_not_stored(self):
        staff, unique = f"cn=staff,{SUFFIX}", f"cn=unique,{SUFFIX}"
        text = person("mo", f"memberOf: {staff}") + person("other")
        text += f"dn: {staff}\nobjectClass: groupOfNames\nmember: uid=mo,{SUFFIX}\n\n"
        text += f"dn: {unique}\nobjectClass: groupOfUniqueNames\nuniqueMember: uid=mo,{SUFFIX}\n\n"
        (a,) = self.started("a")
        self.assertIn("memberOf: true", self.refused(a.load(text)))
        a.stop()
        b = self.add(Server, "b")
        for server in (a, b):
            server.define(memberOf=True)
            self.deploy(server, a, b)
            self.healthy(server)
        self.assertIn("memberOf (1)", self.succeeds(a.load(text)))
        self.until(lambda: b.values("memberOf", "(uid=mo)") == [staff, unique])
        self.assertEqual(b.values("uid", f"(memberOf={staff})"), ["mo"])
        self.succeeds(b.ldap("ldapdelete", staff))
        self.until(lambda: a.values("memberOf") == [unique])
        self.assertNotIn("memberOf", a.command("export").stdout + b.command("export").stdout)
        self.succeeds(a.command("compare"))

    def test_a_schema_and_values_that_only_opendj_accepts_are_converted(self):
        rest = "\n  SUBSTR caseIgnoreSubstringsMatch\n  SYNTAX 1.3.6.1.4.1.1466.115.121.1"
        text = f"""dn: cn=schema
objectClass: ldapSubentry
attributeTypes: ( 1.3.6.1.4.1.32473.1 NAME 'isShown' EQUALITY caseIgnoreMatch{rest}.7 X-ORIGIN 'a test' )
attributeTypes: ( 1.3.6.1.4.1.32473.2 NAME 'rank' EQUALITY integerMatch{rest}.27 )
objectClasses: ( 1.3.6.1.4.1.32473.3 NAME 'listed' SUP ( top ) AUXILIARY MAY ( isShown $ rank ) )
"""
        (server,) = self.started("a", schemas={"ox": text})
        spellings = {"ann": "true", "bob": "False", "eve": "yes", "joe": "0"}
        text = "".join(
            person(name, "objectClass: LISTED", f"isShown: {value}", "title: true")
            for name, value in spellings.items()
        )
        self.succeeds(server.load(text))
        self.assertEqual(server.values("uid", "(&(isShown=TRUE)(title=true))"), ["ann", "eve"])
        self.assertIn("4 unchanged", self.succeeds(server.load(text)))
        self.assertIn(
            "isShown", self.refused(server.load(person("x", "objectClass: listed", "isShown: maybe")))
        )


class PasswordPolicy(OnServers):
    def redefine(self, server, **definition):
        server.stop()
        server.define(**definition)
        server.start()
        self.healthy(server)

    def logins(self, server, *names):
        return [name for name in names if server.admits(f"uid={name},{SUFFIX}", "secret")]

    def test_new_passwords_are_checked_and_former_ones_are_hidden(self):
        access = ["to attrs=userPassword by self =xw by anonymous auth", "to * by users read"]
        (server,) = self.started("a", passwordPolicy={"minLength": 10, "history": 2}, access=access)
        self.succeeds(server.load(person("ann", "userPassword: secret")))
        ann = f"uid=ann,{SUFFIX}"
        self.assertIn("quality", server.as_user("ldappasswd", ann, "secret", "-s", "123456789").stdout)
        self.succeeds(server.as_user("ldappasswd", ann, "secret", "-s", "1234567890"))
        self.succeeds(server.as_user("ldappasswd", ann, "1234567890", "-s", "another long one"))
        self.assertIn(
            "history", server.as_user("ldappasswd", ann, "another long one", "-s", "1234567890").stdout
        )
        self.assertEqual(len(server.values("pwdHistory")), 2)
        self.redefine(server, access=access)
        found = self.succeeds(server.as_user("ldapsearch", ann, "another long one", "-b", ann, "+"))
        self.assertEqual(("pwdChangedTime" in found, "pwdHistory" in found), (True, False))

    def test_a_lock_reaches_servers_that_get_the_policy_later_and_new_ones(self):
        policy = {"maxFailures": 2, "lockFor": "1h"}
        a, b = self.started("a", "b")
        self.succeeds(a.load(person("ann", "userPassword: secret") + person("bob", "userPassword: secret")))
        self.redefine(a, passwordPolicy=policy)
        for name in ("ann", "ann", "bob"):
            a.admits(f"uid={name},{SUFFIX}", "wrong")
        self.until(lambda: b.values("pwdAccountLockedTime"))
        self.assertEqual(self.logins(b, "ann"), [], "also without rules of its own")
        self.redefine(b, passwordPolicy=policy)
        c = self.add(Server, "c")
        c.define(passwordPolicy=policy)
        self.deploy(c, a, b, c)
        self.healthy(a, b, c)
        for server in (a, b, c):
            self.assertEqual(self.logins(server, "ann", "bob"), ["bob"])
        self.succeeds(b.ldap("ldappasswd", "-s", "secret", f"uid=ann,{SUFFIX}"))
        self.until(lambda: self.logins(c, "ann"))
        self.succeeds(a.command("compare"))

    def test_imports_and_restores_keep_locks_and_the_age_of_passwords(self):
        (server,) = self.started("a", passwordPolicy={"maxAge": "365d"})
        users = {
            "disabled": ["ds-pwp-account-disabled: true", "ds-pwp-account-expiration-time: 29990101000000Z"],
            "ended": ["ds-pwp-account-expiration-time: 20200101000000.000Z"],
            "ns": ["nsAccountLock: TRUE"],
            "locked": ["pwdAccountLockedTime: 000001010000Z"],
            "old": ["pwdChangedTime: 20200101120000.123Z"],
            "free": ["ds-pwp-account-disabled: false", "ds-pwp-account-expiration-time: 29990101000000Z"],
        }
        text = "".join(person(name, "userPassword: secret", *lines) for name, lines in users.items())
        self.succeeds(server.load(text))
        self.assertEqual(self.logins(server, *users), ["free"])
        self.assertIn("6 unchanged", self.succeeds(server.load(text)))
        self.succeeds(server.command("export", self.root / "backup"))
        changes = [person("locked", f"userPassword: {SSHA}"), person("ns", "userPassword: secret")]
        changes.append(person("old", "userPassword: secret", "title: new"))
        self.succeeds(server.load("".join(changes), "--replace"))
        self.assertEqual(self.logins(server, *users), ["ns", "locked", "free"])
        self.succeeds(server.command("restore", self.root / "backup", "--yes"))
        self.assertEqual(self.logins(server, *users), ["free"])
        two = person("two", "userPassword: a", "userPassword: b")
        self.assertRegex(self.refused(server.load(two)), "line 6: .*only one userPassword")

    def test_a_custom_schema_may_have_its_attributes_while_there_is_none(self):
        text = "attributetype ( 1.3.6.1.4.1.42.2.27.8.1.2 NAME 'pwdMinAge' SUP name )"
        server = self.add(Server, "a")
        self.announce(server)
        server.define(schemas={"old": text}, passwordPolicy={"minLength": 8})
        self.assertIn("schemas.old: line 1", self.refused(server.command("prepare")))
        server.define(schemas={"old": text})
        self.deploy(server, server)
        self.healthy(server)
        locked = person("gone", "nsAccountLock: TRUE", "userPassword: secret")
        self.assertRegex(self.refused(server.load(locked)), "uid=gone,.* could log in")


class Data(OnServers):
    def filled(self, *names):
        servers = self.started(*names)
        self.succeeds(servers[0].load(person("ann") + person("bob")))
        self.until(lambda: all(server.values("uid") == ["ann", "bob"] for server in servers))
        return servers

    def before_old_node(self):
        """The service was removed, and returns with a new node in front of the one that has the data."""
        (old,) = self.filled("old")
        old.stop()
        new = self.add(Server, "new")
        self.deploy(new, new, old)
        self.healthy(new)
        return new, old

    def test_the_empty_directory_of_a_new_first_node_gives_way(self):
        new, old = self.before_old_node()
        self.deploy(old, new, old)
        self.until(lambda: new.values("uid") == ["ann", "bob"])
        self.healthy(new, old)
        self.succeeds(new.load(person("eve")))
        self.until(lambda: old.values("uid") == ["ann", "bob", "eve"])

    def test_two_directories_with_entries_are_both_kept(self):
        new, old = self.before_old_node()
        self.succeeds(new.load(person("eve")))
        self.deploy(old, new, old)
        self.until(lambda: "new has another directory" in old.health())
        self.assertEqual((new.values("uid"), old.values("uid")), (["eve"], ["ann", "bob"]))
        self.assertFalse(old.admits(ADMIN, "from the spec"))

    def test_a_node_that_lost_its_data_starts_no_empty_directory(self):
        (server,) = self.filled("a")
        server.stop()
        shutil.rmtree(server.data)
        self.announce(server)
        self.assertIn("had a directory", self.refused(server.command("prepare")))
        (server.home / "memory.json").unlink()
        server.write("peers.json", {"all": ["a", "b"], "online": {}})
        self.assertIn("b may have the directory", self.refused(server.command("prepare")))
        self.announce(server)
        self.succeeds(server.command("prepare"))

    def test_a_server_whose_files_are_gone_is_no_source(self):
        a, b = self.filled("a", "b")
        (a.data / "data.mdb").unlink()
        self.until(lambda: "data.mdb is missing" in a.health())
        shutil.rmtree(a.data)
        self.until(lambda: "this node has no data" in b.command("status").stdout)
        c = self.add(Server, "c")
        self.announce(a, b, c)
        self.assertIn("Copying the directory from b", self.succeeds(c.command("prepare")))

    def test_an_emptied_or_outdated_database_stays_closed_and_deletes_nothing(self):
        a, b = self.started("a", "b")
        a.stop()
        snapshot = (a.data / "data.mdb").read_bytes()
        a.start()
        self.healthy(a, b)
        self.succeeds(a.load(person("ann")))
        self.until(lambda: b.values("uid") == ["ann"])
        for content, problem in ((snapshot, "data is older"), (b"", "missing or empty")):
            a.stop()
            (a.data / "data.mdb").write_bytes(content)
            a.start()
            self.until(lambda problem=problem: problem in a.health())
            self.assertFalse(a.admits(ADMIN, "from the spec"))
        self.succeeds(a.command("copy"))
        self.healthy(a, b)
        self.assertEqual((a.values("uid"), b.values("uid")), (["ann"], ["ann"]))

    def test_the_status_has_the_version_of_slapd(self):
        (server,) = self.started("a")
        (row,) = json.loads(server.command("status", "--json").stdout)
        self.assertIn(f"slapd {row['version']}.", run("slapd", "-VV").stdout)

    def test_tls_before_1_2_is_refused(self):
        (server,) = self.started("a")
        client = ["openssl", "s_client", "-connect", f"{server.address}:6360", "-cipher", "ALL:@SECLEVEL=0"]
        self.assertEqual([run(*client, flag, input="").returncode for flag in ("-tls1_1", "-tls1_2")], [1, 0])


if __name__ == "__main__":
    unittest.main()

"""Tests of the providers and themes in the blueprint keycloak. keycloak.test.ts runs them."""

import tempfile
import unittest
from pathlib import Path
from unittest import mock

import extensions
import host
import peers
from judge import Refused


class Extensions(unittest.TestCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.root = Path(directory.name)
        self.folder = str(self.root / "ext")
        self.states = {}
        for module, name, value in (
            (host, "HOME", self.root),
            (host, "CONFIG", self.root),
            (extensions, "COPIES", self.root / "copies"),
            (peers, "ask", lambda _: self.states),
        ):
            patch = mock.patch.object(module, name, value)
            patch.start()
            self.addCleanup(patch.stop)
        self.write("ext/providers/audit.jar", "one")

    def write(self, name, text):
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)

    def built(self, **settings):
        """The provider in a new build, and the build's fingerprint."""
        build = Path(tempfile.mkdtemp(dir=self.root))
        fingerprint = extensions.install({"extensions": self.folder} | settings, build)
        return (build / "providers/audit.jar").read_text(), fingerprint

    def warnings(self):
        return "\n".join(extensions.warnings(extensions.state({"extensions": self.folder}), self.states))

    def test_an_edited_folder_is_reported_and_does_not_go_live(self):
        extensions.keep(self.folder, 9001, None)
        before = self.built()
        self.assertEqual(self.warnings(), "")
        self.write("ext/providers/audit.jar", "second")
        self.assertEqual(self.built(), before)
        self.assertIn("has changed, but Keycloak keeps the earlier files", self.warnings())

    def test_a_node_from_before_copies_keeps_what_it_runs(self):
        self.write("build/providers/audit.jar", "one")
        self.write("build/themes/README.md", "Keycloak's own")
        self.states = {"node2": {"extensions": {self.folder: "other"}}, "node3": {}}
        extensions.keep(self.folder, 9001, self.root / "build")
        self.assertRegex(self.warnings(), "^its providers or themes differ from those of node2\\. [^\n]*$")
        extensions.drop(self.folder)
        self.write("ext/providers/audit.jar", "second")
        extensions.keep(self.folder, 9001, self.root / "build")
        self.assertEqual(self.built()[0], "one")

    def test_a_node_with_other_files_is_refused_until_they_are_equal(self):
        self.states = {"node2": {"extensions": {self.folder: extensions.fingerprint(Path(self.folder))}}}
        self.write("ext/providers/audit.jar", "second")
        with self.assertRaisesRegex(Refused, "has other files than node2 runs"):
            extensions.keep(self.folder, 9001, None)
        self.assertFalse(extensions.copy_of(self.folder).exists())
        self.write("ext/providers/audit.jar", "one")
        extensions.keep(self.folder, 9001, None)
        self.assertEqual(self.warnings(), "")

    def test_the_copy_in_use_outlasts_newer_ones(self):
        extensions.keep(self.folder, 9001, None)
        host.store(self.root / "settings.json", {"extensions": self.folder})
        for number in range(5):
            self.write(f"ext-{number}/themes/a", "")
            extensions.keep(str(self.root / f"ext-{number}"), 9001, None)
        self.assertEqual(len(list(extensions.COPIES.iterdir())), 4)
        self.assertEqual(self.built()[0], "one")

    def test_each_upload_makes_its_own_build(self):
        self.write("upload/providers/audit.jar", "second")
        first, second = (
            self.built(extensions="", upload=str(self.root / name)) for name in ("ext", "upload")
        )
        self.assertEqual([first[0], second[0]], ["one", "second"])
        self.assertNotEqual(first[1], second[1])

    def test_an_upload_has_the_folders_and_nothing_of_the_node(self):
        with self.assertRaisesRegex(Refused, "upload: it has no folder providers or themes"):
            self.built(upload=str(self.root / "ext/providers"))
        self.write("outside.jar", "")
        (self.root / "ext/providers/link.jar").symlink_to(self.root / "outside.jar")
        with self.assertRaisesRegex(Refused, "the link providers/link.jar leads out of the upload"):
            self.built(upload=self.folder)


unittest.main()

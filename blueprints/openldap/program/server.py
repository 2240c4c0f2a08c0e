"""
Starts and stops slapd. Before it opens to clients and after it has closed, it runs for the other servers alone.

So clients never read data from before a start, and the others get the last writes before a stop.
"""

import json
import os
import secrets
import shutil
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress

import first_data
import node
import reader
import tools
from directory import SOCKET, connect
from judge import covers, is_handed_over
from kit_host import CONFIG, Refused, bracketed, read, run, wait_for, write
from kit_peers import peers
from slapd_conf import POLICY, WRITER, policy_entry, server_text

# Seconds for which a node counts as removed after it has said so. The removal may be cancelled.
LEAVING_FOR = 900


def slapd(*urls: str) -> list[str]:
    return ["slapd", "-d", "0", "-n", node.COMMAND, "-f", str(node.CONF), "-h", " ".join([SOCKET, *urls])]


def enter(phase: str) -> str:
    """Returns a word that is new for each process."""
    word = secrets.token_hex(8)
    node.progress.remember(phase=phase, process=word, pid=os.getpid())
    return word


@contextmanager
def without_clients() -> Iterator[subprocess.Popen]:
    with subprocess.Popen(slapd(node.replication_url(node.LISTEN_ADDRESS))) as process:
        try:
            yield process
        finally:
            process.terminate()


def configure() -> None:
    first_data.use_fresh()
    identity, definition = node.identity(), read("definition.json")
    node.need_database()
    hashes = tools.hashed(read("admin.json")["password"]), tools.hashed(node.replicator_password.used())
    is_frozen = not node.SETTINGS["replication"]
    library = "GnuTLS" if "libgnutls" in run("ldd", shutil.which("slapd")) else "OpenSSL"
    policies = node.HOME / "policies"
    policies.mkdir(exist_ok=True)
    reader.write_entry()
    write(policies / f"{POLICY}.ldif", policy_entry(definition.get("passwordPolicy", {})))
    writer, writer_password = node.HOME / "writer", read("writer.json")
    if writer_password:
        writer.mkdir(exist_ok=True)
        write(writer / f"{WRITER}.ldif", f"dn: {WRITER}\nobjectClass: simpleSecurityObject\nuserPassword: {tools.hashed(writer_password)}\n")
    write(node.CONF, server_text(definition, node.DATA, server_id=identity["id"], config=CONFIG, policies=policies, uid=os.getuid(), gid=os.getgid(), hashes=hashes, reader_folder=reader.FOLDER if read("reader.json") else None, writer_folder=writer if writer_password else None, is_frozen=is_frozen, tls_library=library))
    # An index that is configured but not built hides entries from searches.
    built = node.DATA / "indexes.json"
    if json.loads(built.read_text()) != definition["indexes"]:
        print("Building the indexes")
        write(built, "null")
        run("slapindex", "-q", "-t", "-f", node.CONF, "-b", node.SUFFIX)
        run("sync", node.DATA / "data.mdb")
        write(built, json.dumps(definition["indexes"]))


def start() -> None:
    configure()
    if not node.SETTINGS["replication"]:
        enter("off")
        os.execvp("slapd", slapd())
    word = enter("starting")
    with without_clients() as process:
        while node.progress.all().get("mayOpen") != word:
            if process.poll() is not None:
                raise Refused(f"slapd ended with code {process.returncode}")
            if node.progress.all().get("mustCopy") == word:
                # The next start uses the copy.
                return first_data.copy()
            time.sleep(0.2)
    enter("open")
    host = bracketed(node.LISTEN_ADDRESS)
    clients = f"ldap://{host}:{node.SETTINGS['listenPort']}", f"ldaps://{host}:{node.SETTINGS['tlsPort']}"
    os.execvp("slapd", slapd(node.replication_url(node.LISTEN_ADDRESS), *clients))


def own_newest() -> str | None:
    with connect(timeout=5) as local:
        return local.vector().get(node.identity()["id"])


def wait_until_received(csn: str | None, seconds: float) -> None:
    """Only waits for servers that replicate from this one."""

    def is_received() -> bool:
        return all(covers(state.vector, csn) for _, state in node.partners().values() if node.NAME in state.providers)

    if csn:
        wait_for(is_received, seconds, "the other servers to receive this one's changes", 0.5)


def after_stop() -> None:
    was_open = node.progress.all().get("phase") == "open"
    try:
        if was_open and os.environ.get("SERVICE_RESULT") == "success":
            enter("stopping")
            with without_clients():
                wait_until_received(wait_for(own_newest, 5, "slapd"), 30)
    except Refused as refusal:
        print(refusal)
    finally:
        enter("down")


def note_leaving(name: str) -> None:
    node.memory.remember(leaving=node.memory.all().get("leaving", {}) | {name: time.time()})


def staying() -> set[str]:
    """A node that is removed doesn't get the new spec, so it goes by what the others and their agents have told it."""
    leaving = {name for name, at in node.memory.all().get("leaving", {}).items() if time.time() - at < LEAVING_FOR}
    return node.members() - leaving - {peer.name for peer in peers(node.memory) if peer.is_online and not peer.runs}


def hand_over() -> None:
    """A restart may be the cure for broken replication, so only a removal is refused."""
    if os.environ.get("SHOAL_CHANGE") != "removal":
        return
    try:
        csn = own_newest()
    except Refused:
        csn = None

    def is_safe() -> bool:
        return not csn or is_handed_over(csn, [state.vector for _, state in node.partners().values()], staying())

    try:
        wait_for(is_safe, 60, "another server to receive this one's changes", 0.5)
    except Refused as refusal:
        raise Refused(f"{refusal}. To remove it without them, first run there: systemctl stop {node.COMMAND}") from None
    for address, _ in first_data.other_states():
        with suppress(Refused, OSError):
            node.calls.ask(address, "leaving", node.NAME, timeout=3)

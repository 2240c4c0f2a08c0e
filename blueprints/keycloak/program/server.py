"""Builds and starts Keycloak, and runs its tools."""

import os
import re
import shutil
import subprocess
import tempfile
import zipfile
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import extensions
import host
from judge import Refused, digest

Settings = dict[str, Any]

BUILDS = host.HOME / "builds"
# For each version of settings.json: its build, and Keycloak's metadata for rolling updates.
PREPARED = host.HOME / "prepared"
BUILDS_KEPT = 3

DEFAULTS = {
    "health-enabled": True,
    "metrics-enabled": True,
    # It would answer 503 while it starts. A closed port makes load balancers try another node.
    "server-async-bootstrap": False,
    "event-metrics-user-enabled": True,
    "log-console-output": "json",
    "http-access-log-enabled": True,
    "http-access-log-file-enabled": True,
    "http-access-log-file-name": "access",
    # The path isn't escaped, so it is first and can't replace other fields. Queries would show login codes.
    "http-access-log-pattern": '{"path":"%R","method":"%m","status":"%s","duration":"%De-3","client":"%h"}',
    # It would log each failed health check.
    "log-level-io-smallrye-health": "warn",
    # The load balancer has its own cookie.
    "spi-sticky-session-encoder--infinispan--should-attach-route": False,
    "db-pool-max-size": 30,
    # A load balancer closes the connections of its old process five minutes after a reload.
    "db-pool-max-lifetime": "4m",
}

QUARKUS = """quarkus.http.record-request-start-time=true
quarkus.log.console.json.excluded-keys=sequence,loggerClassName,threadName,threadId,mdc,ndc,hostName,processName,processId
# After a switchover, each connection in the pool would otherwise fail one login.
quarkus.datasource.jdbc.validate-on-borrow=true
"""


def options(settings: Settings) -> dict[str, str]:
    chosen = DEFAULTS | settings["options"] | settings["moreOptions"]
    return {name: str(value).lower() if isinstance(value, bool) else str(value) for name, value in chosen.items()}


def environment(settings: Settings, values: dict[str, str]) -> dict[str, str]:
    """Arguments would show passwords. With the prefix KC_, Keycloak would replace ${...} in them."""
    silence = settings["failoverSeconds"] * 1000
    java = [f"-Dshoal.silence={silence}", f"-Dshoal.heartbeat={silence // 5}", *settings["javaOptions"]]
    return {
        "PATH": "/usr/bin:/bin",
        "LANG": "C.UTF-8",
        "JAVA": settings["java"],
        "JAVA_OPTS_KC_HEAP": f"-Xms128m -Xmx{settings['heapMegabytes']}m",
        "JAVA_OPTS_APPEND": " ".join(java),
    } | {f"KC{'RAW' if '$' in value else ''}_{name.upper().replace('-', '_')}": value for name, value in values.items()}


def proxy_variables(public_url: str) -> dict[str, str]:
    """The node's proxy, for identity brokers. A realm can be the broker of another, so Keycloak reaches itself directly."""
    if "https_proxy" not in os.environ:
        return {}
    return {"https_proxy": os.environ["https_proxy"], "no_proxy": f"{os.environ.get('no_proxy', '')},{urlsplit(public_url).hostname}"}


def run(command: list[Any], allowed: int = 0, **more: Any) -> subprocess.CompletedProcess[str]:
    """Raises Refused with the program's error."""
    done = subprocess.run(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace", **more)
    if done.returncode in (0, allowed):
        return done
    lines = [line for line in done.stdout.splitlines() if line.strip() and not re.match(r"JAVA_|Appending|OpenJDK|\s+at ", line)]
    errors = [line.split("ERROR: ", 1)[1] for line in lines if "ERROR: " in line]
    raise Refused(f"{Path(command[0]).name} {command[1]} failed: {' '.join(errors or lines[-4:])[:1000]}")


def tool(settings: Settings, build: Path, words: list[Any], more: dict[str, str] = {}, allowed: int = 0) -> subprocess.CompletedProcess[str]:
    # Some tools open the management port, which the running server has.
    values = options(settings) | {"log-console-output": "default", "http-management-port": "0"}
    return run([build / "bin/kc.sh", *words], allowed, env=environment(settings, values) | more, cwd=build)


def record(settings: Settings) -> dict[str, Any]:
    """Empty before `prepare`."""
    found = host.load(PREPARED / f"{settings['digest']}.json")
    return found if found and (BUILDS / found["build"]).exists() else {}


def allow_start(settings: Settings, is_allowed: bool) -> None:
    """systemd can restart the server during a change, and a newer one would migrate the others' database."""
    host.store(PREPARED / f"{settings['digest']}.json", record(settings) | {"mayStart": is_allowed})


def prepared(settings: Settings) -> Path:
    if not record(settings):
        raise Refused("Keycloak isn't built for these settings. Run: shoal drift repair")
    return BUILDS / record(settings)["build"]


def prepare(settings: Settings) -> None:
    """Builds beside the running server, which keeps its own directory."""
    for directory in (BUILDS, PREPARED):
        directory.mkdir(exist_ok=True)
    work = host.HOME / "building"
    shutil.rmtree(work, ignore_errors=True)
    work.mkdir()
    try:
        run(["tar", "-xzf", settings["archive"], "--strip-components=1", "-C", work])
        refuse_unknown(settings, option_names(settings, work, "start"))
        names = option_names(settings, work, "build")
        chosen = {name: value for name, value in options(settings).items() if name in names or is_build_time(name)}
        build = BUILDS / f"{settings['version']}-{digest([settings['checksum'], chosen, extensions.install(settings, work), Path(__file__).read_text()])[:12]}"
        if not build.exists():
            print(f"Building Keycloak {settings['version']}")
            configure(settings, work)
            run([work / "bin/kc.sh", "build"], env=environment(settings, chosen), cwd=work)
            os.sync()
            work.rename(build)
    finally:
        shutil.rmtree(work, ignore_errors=True)
    with tempfile.NamedTemporaryFile("r", suffix=".json") as file:
        tool(settings, build, ["update-compatibility", "metadata", "--optimized", f"--file={file.name}"])
        host.store(PREPARED / f"{settings['digest']}.json", {"build": build.name, "metadata": Path(file.name).read_text()})
    build.touch()


def is_build_time(name: str) -> bool:
    return re.fullmatch(r"feature-.*|db-kind-.*|spi-.*-(provider|provider-default|enabled)", name) is not None


def option_names(settings: Settings, build: Path, command: str) -> set[str]:
    text = run([build / "bin/kc.sh", command, "--help-all"], env=environment(settings, {}), cwd=build).stdout
    return set(re.findall(r"^--(\S+)", text, re.M))


def refuse_unknown(settings: Settings, names: set[str]) -> None:
    """Keycloak ignores unknown options in its environment."""
    pattern = "|".join(["spi-.+", *(re.sub("<.*>", ".+", name) for name in names)])
    for name in settings["moreOptions"]:
        if not re.fullmatch(pattern, name):
            raise Refused(f"settings.{name}: Keycloak {settings['version']} has no such option")


def running_with(folder: str) -> Path | None:
    """The build of the present settings, if their parameter `extensions` is this folder."""
    settings = host.load(host.CONFIG / "settings.json")
    return prepared(settings) if settings.get("extensions") == folder and record(settings) else None


def configure(settings: Settings, work: Path) -> None:
    (work / "data").mkdir(exist_ok=True)
    (work / "data/log").symlink_to(settings["logs"])
    (work / "conf/quarkus.properties").write_text(QUARKUS)
    shorten_silence(next(work.glob("lib/lib/main/*infinispan-core-*.jar")))


def shorten_silence(jar: Path) -> None:
    """The cache waits 40 s for a node that lost power, and logins with it. Only this file of defaults can change that."""
    changed = jar.with_suffix(".changed")
    with zipfile.ZipFile(jar) as old, zipfile.ZipFile(changed, "w") as new:
        for entry in old.infolist():
            content = old.read(entry)
            if entry.filename.endswith("/default-jgroups-tcp.xml"):
                content = content.replace(b"<FD_ALL3/>", b'<FD_ALL3 timeout="${shoal.silence}" interval="${shoal.heartbeat}"/>')
            new.writestr(entry, content)
    changed.replace(jar)


def start(settings: Settings, wanted: dict[str, Any]) -> None:
    build = prepared(settings)
    if not record(settings).get("mayStart"):
        raise Refused("These settings haven't been checked against the other nodes yet")
    build.touch()
    for old in sorted(BUILDS.iterdir(), key=lambda path: path.stat().st_mtime)[:-BUILDS_KEPT]:
        shutil.rmtree(old, ignore_errors=True)
    first = {"username": "admin", "password": wanted["adminPassword"], "client-id": "shoal", "client-secret": wanted["secret"]}
    values = options(settings) | {f"bootstrap-admin-{name}": value for name, value in first.items()}
    os.chdir(build)
    os.execve(build / "bin/kc.sh", ["kc.sh", "start", "--optimized"], environment(settings, values) | proxy_variables(values["hostname"]))

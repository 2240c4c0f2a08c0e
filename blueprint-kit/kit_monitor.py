"""Measures a service again and again, and serves the result to the agent and to load balancers."""

import threading
import time
import traceback
from collections.abc import Callable
from dataclasses import dataclass, field

from kit_host import Refused
from kit_http import Listener, QuietHandler


@dataclass(frozen=True)
class Measurement:
    # Why the service is unhealthy on this node.
    problem: str | None = None
    # They become an alert, so they must not contain changing numbers.
    warnings: list[str] = field(default_factory=list)
    # By name, with Prometheus labels if any. A name that ends in _total is a counter.
    figures: dict[str, float] = field(default_factory=dict)


def repeat(work: Callable[[], object], seconds: float) -> None:
    """Calls `work` in a thread of its own, with a pause between calls. An error is logged once until it changes."""

    def loop() -> None:
        logged = None
        while True:
            try:
                work()
                logged = None
            except Exception as error:
                if repr(error) != logged:
                    print(error if isinstance(error, Refused) else traceback.format_exc())
                logged = repr(error)
            time.sleep(seconds)

    threading.Thread(target=loop, daemon=True).start()


class Watch:
    """The latest measurement. One that fails or hangs makes the service unhealthy."""

    def __init__(self, measure: Callable[[], Measurement], every: float = 1, stale_after: float = 30) -> None:
        self._measure = measure
        self._stale_after = stale_after
        self._latest = (time.monotonic(), Measurement("the monitor is starting"))
        repeat(self._update, every)

    def _update(self) -> None:
        try:
            found = self._measure()
        except Exception as error:
            self._latest = (time.monotonic(), Measurement(str(error) or type(error).__name__))
            raise
        self._latest = (time.monotonic(), found)

    def latest(self) -> Measurement:
        at, found = self._latest
        return found if time.monotonic() - at < self._stale_after else Measurement("the monitor's measurement hangs")


def series(name: str, label: str, value: str) -> str:
    return name + "{" + f'{label}="{value}"' + "}"


def prometheus(prefix: str, figures: dict[str, float]) -> str:
    families: dict[str, list[str]] = {}
    for series, value in figures.items():
        families.setdefault(f"{prefix}_{series.partition('{')[0]}", []).append(f"{prefix}_{series} {float(value):.15g}\n")
    return "".join(
        f"# TYPE {name} {'counter' if name.endswith('_total') else 'gauge'}\n{''.join(lines)}" for name, lines in families.items()
    )


def serve(address: str, port: int, prefix: str, watch: Watch, checks: dict[str, Callable[[str], str | None]]) -> None:
    """
    Serves /health, and /metrics with this prefix, for ever. Anyone can ask, so answers must hold no data of users.

    `checks`: for /NAME and /NAME/REST, a function of REST that returns a problem or None.
    """

    def answer(path: str) -> tuple[int, str, dict[str, str]]:
        latest = watch.latest()
        name, _, rest = path[1:].partition("/")
        if path == "/metrics":
            return 200, prometheus(prefix, latest.figures), {}
        if path != "/health" and name not in checks:
            return 404, "no such path\n", {}
        problem = latest.problem if path == "/health" else checks[name](rest)
        if problem:
            return 503, f"{problem}\n", {"Shoal-Reason": problem}
        warnings = "; ".join(latest.warnings) if path == "/health" else ""
        return 200, f"{warnings or 'ok'}\n", {"Shoal-Warning": warnings} if warnings else {}

    class Handler(QuietHandler):
        def do_GET(self) -> None:
            status, body, headers = answer(self.path)
            self.send_response(status)
            self.send_header("Content-Type", "text/plain; charset=utf-8")
            for name, value in headers.items():
                # The library encodes headers as Latin-1.
                self.send_header(name, " ".join(value.split())[:500].encode(errors="replace").decode("latin-1"))
            self.end_headers()
            self.wfile.write(body.encode(errors="replace"))

    Listener(address, port, Handler).serve_forever()

"""Decides whom to ban, and which requests CrowdSec gets. No I/O, and bounded memory."""

import json
import re
from bisect import bisect_right
from collections import Counter, OrderedDict
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import datetime
from functools import lru_cache
from ipaddress import IPv4Network, IPv6Network, collapse_addresses, ip_address, ip_network

Network = IPv4Network | IPv6Network

MAX_CLIENTS = 50_000
# Lines a second for CrowdSec: of client errors, of other requests, and in each of the two from one client.
SAMPLE_LINES = 100
SAMPLE_LINES_OF_CLIENT = 20


@dataclass(frozen=True)
class Request:
    # Seconds since 1970.
    at: float
    client: str
    status: str
    fields: dict[str, object]


def request_of(line: bytes) -> Request | None:
    """None unless the line is an HTTP request in the JSON format of the built-in blueprints."""
    try:
        fields = json.loads(line.decode(errors="replace"), strict=False)
        # Python 3.10 doesn't read the Z at the end of HAProxy's times.
        return Request(datetime.fromisoformat(str.replace(fields["time"], "Z", "+00:00")).timestamp(), str(fields["client"]), str(fields["status"]), fields)
    except (ValueError, KeyError, TypeError, RecursionError):
        return None


def line_for_crowdsec(request: Request, network: str) -> str:
    """Texts are cut, because CrowdSec searches them with hundreds of patterns."""
    lengths = {"method": 20, "host": 255, "path": 2000, "userAgent": 300, "referer": 300}
    texts = {key: str(request.fields.get(key, ""))[:length] for key, length in lengths.items()}
    # HAProxy logs the whole URL of an HTTP/2 request.
    texts["path"] = re.sub(r"^https?://[^/]*", "", texts["path"])
    return json.dumps({"client": network.partition("/")[0], "status": request.status, **texts}) + "\n"


class Protected:
    """The networks that no ban applies to."""

    def __init__(self, networks: Iterable[str]) -> None:
        parsed = [ip_network(text, strict=False) for text in ("127.0.0.0/8", "::1", *networks)]
        # By IP version; sorted and without overlaps.
        self.networks: dict[int, list[Network]] = {
            version: list(collapse_addresses(each for each in parsed if each.version == version)) for version in (4, 6)
        }
        self._starts = {version: [int(each[0]) for each in found] for version, found in self.networks.items()}
        self._ends = {version: [int(each[-1]) for each in found] for version, found in self.networks.items()}
        self.network_to_ban = lru_cache(10_000)(self._network_to_ban)

    def _overlaps(self, version: int, first: int, last: int) -> bool:
        index = bisect_right(self._starts[version], last)
        return index > 0 and self._ends[version][index - 1] >= first

    def _network_to_ban(self, client: str) -> str | None:
        """An IPv6 client usually has a whole /64. None if the client is protected or isn't an address."""
        try:
            address = ip_address(client.partition("%")[0])
        except ValueError:
            return None
        address = getattr(address, "ipv4_mapped", None) or address
        number = int(address)
        if self._overlaps(address.version, number, number):
            return None
        first = number >> 64 << 64
        # NAT64 puts all IPv4 clients into one /64.
        is_translated = number >> 96 == 0x64FF9B
        if address.version == 6 and not is_translated and not self._overlaps(6, first, first + (1 << 64) - 1):
            return str(IPv6Network((first, 64)))
        return f"{address}/{address.max_prefixlen}"


class Floods:
    """A leaky bucket for each recent client. It uses the log's times, so reading a backlog doesn't look like a flood."""

    def __init__(self, rate: int, burst: int) -> None:
        self._rate = rate
        # The log has whole seconds, so a second's requests seem to come at once.
        self._capacity = rate + burst
        self.buckets: OrderedDict[str, tuple[float, float]] = OrderedDict()

    def overflows(self, network: str, at: float) -> bool:
        level, before = self.buckets.pop(network, (0, at))
        level = max(0, level - max(0, at - before) * self._rate) + 1
        if level > self._capacity:
            return True
        # Lines can be a little out of order. A larger step back means that the clock was set.
        self.buckets[network] = (level, before if 0 < before - at < 5 else at)
        if len(self.buckets) > MAX_CLIENTS:
            self.buckets.popitem(last=False)
        return False


class Sample:
    """Limits what CrowdSec gets. Client errors have their own share, so that other traffic doesn't hide a scan."""

    def __init__(self) -> None:
        self._second = 0
        self._taken: Counter[object] = Counter()

    def takes(self, network: str, status: str, second: int) -> bool:
        if second != self._second:
            self._second, self._taken = second, Counter()
        is_error = status.startswith("4") and status != "429"
        if self._taken[is_error] >= SAMPLE_LINES or self._taken[is_error, network] >= SAMPLE_LINES_OF_CLIENT:
            return False
        self._taken.update([is_error, (is_error, network)])
        return True


def seconds_of_go(duration: str) -> float:
    """Of a duration as Go prints it, such as 1m2.5s or -20ms."""
    units = {"h": 3600, "m": 60, "s": 1, "ms": 1e-3}
    total = sum(float(number) * units.get(unit, 0) for number, unit in re.findall(r"([\d.]+)([^\d.]+)", duration))
    return -total if duration.startswith("-") else total

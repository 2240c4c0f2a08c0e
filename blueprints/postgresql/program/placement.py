"""Decides where the synchronous replica should be. Nothing here reads a clock, a file or the network."""

from collections.abc import Collection, Mapping
from dataclasses import dataclass


@dataclass(frozen=True)
class Placement:
    # Of the nodes that hold data, by name.
    sites: Mapping[str, str]
    # The parameter synchronousReplica.
    wanted: str
    # Whether the service was created with other-site as its default.
    is_default: bool

    def preferred(self, primary: str) -> set[str]:
        """The replicas that should confirm its writes. Empty: any will do."""
        is_on = self.wanted == "other-site" or (self.wanted == "auto" and self.is_default)
        return self._remote(primary) if is_on else set()

    def candidates(self, primary: str, streaming: Collection[str]) -> set[str]:
        """A local replica is better than none."""
        return self.preferred(primary) & {*streaming} or {*streaming}

    def problem(self, primary: str, synchronous: Collection[str]) -> str | None:
        preferred = self.preferred(primary)
        if not preferred or not synchronous or preferred & {*synchronous}:
            return None
        return (
            "no replica in another location confirms writes, so losing the primary's location can lose some"
        )

    def notice(self, primary: str) -> str | None:
        """For an older service, until its operator has chosen."""
        if self.wanted != "auto" or self.is_default or not self._remote(primary):
            return None
        return (
            "the synchronous replica may be in the primary's location, and be lost with it "
            "(set synchronousReplica: other-site, which adds a round trip to each write, or any-site)"
        )

    def _remote(self, primary: str) -> set[str]:
        own = self.sites.get(primary)
        return {name for name, site in self.sites.items() if own not in (None, site)}

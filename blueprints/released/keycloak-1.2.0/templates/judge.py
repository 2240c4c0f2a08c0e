"""Decisions about health and metrics. No I/O."""

import hashlib
import json
import re
from typing import Any

MOST_SKEW = 30


class Refused(Exception):
    """A problem, in words for the operator."""


def digest(value: Any) -> str:
    return hashlib.sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()


def clock(ahead: dict[str, float]) -> tuple[bool, str] | None:
    """
    ahead: by how many seconds this node's clock is ahead of each other node's.
    Returns whether most nodes disagree with this one, and a text. None if it agrees with most.
    """
    wrong = sorted(name for name, seconds in ahead.items() if abs(seconds) > MOST_SKEW)
    agreeing = len(ahead) + 1 - len(wrong)
    if len(wrong) < agreeing:
        return None
    seconds = ahead[wrong[0]]
    minutes = round(abs(seconds) / 60)
    size = f"{minutes} minutes" if minutes > 1 else "about a minute"
    direction, effect = ("ahead of", "not yet valid") if seconds > 0 else ("behind", "expired")
    text = f'the clock is {size} {direction} {wrong[0]}, so tokens are refused as "{effect}". Run: timedatectl set-ntp true'
    together = [name for name in wrong if abs(ahead[name] - seconds) <= MOST_SKEW]
    return len(together) > agreeing, text


def why_not_ready(report: Any) -> str:
    """From the answer of /health/ready."""
    failed = [check["name"] for check in report.get("checks", []) if check["status"] != "UP"]
    if any("database" in name for name in failed):
        return "Keycloak can't use its database. Check that the database has a writable primary"
    return f"Keycloak isn't ready: {', '.join(failed) or 'no reason given'}"


def figures(page: str) -> dict[str, float]:
    """Sums from Keycloak's metrics page, which has thousands of lines."""
    found = {"logins_total": 0.0, "failed_logins_total": 0.0, "tokens_total": 0.0}
    for name, text, value in re.findall(r"^(keycloak_user_events_total|vendor_cluster_size)(\{.*\}) (\S+)$", page, re.M):
        labels = dict(re.findall(r'(\w+)="((?:[^"\\]|\\.)*)"', text))
        event, has_failed = labels.get("event"), labels.get("error", "") != ""
        if name == "vendor_cluster_size":
            found["cluster_size"] = float(value)
        elif event == "login":
            found["failed_logins_total" if has_failed else "logins_total"] += float(value)
        # The monitor's own logins aren't counted.
        elif event == "client_login" and labels.get("realm") == "master":
            continue
        elif event in ("code_to_token", "refresh_token", "client_login", "token_exchange") and not has_failed:
            found["tokens_total"] += float(value)
    return found

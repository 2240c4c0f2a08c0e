"""This node's settings and files."""

import json
import os
from pathlib import Path
from typing import Any

CONFIG = Path(__file__).resolve().parent.parent
SERVICE = CONFIG.name
COMMAND = f"keycloak-{SERVICE}"
HOME = Path("/var/lib/shoal-keycloak") / SERVICE
AUTHORITY = str(CONFIG / "ca.pem")


def read(name: str) -> Any:
    """A file that the blueprint writes."""
    return json.loads((CONFIG / name).read_text())


def load(path: Path) -> dict[str, Any]:
    """Empty if the file doesn't exist."""
    try:
        return json.loads(path.read_text())
    except FileNotFoundError:
        return {}


def store(path: Path, value: dict[str, Any]) -> None:
    """Replaces the file in one step."""
    partial = path.with_suffix(".partial")
    with open(partial, "w") as file:
        json.dump(value, file)
        file.flush()
        os.fsync(file.fileno())
    partial.replace(path)

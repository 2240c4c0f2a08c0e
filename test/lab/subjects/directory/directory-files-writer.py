"""Writes and reads numbered files as an application on a node would. It prints a line of JSON for each."""

import json
import os
import subprocess
import sys
import time
from pathlib import Path

folder, prefix, unit, stop = Path(sys.argv[1]), sys.argv[2], sys.argv[3], Path(sys.argv[4])
number = 0
while not stop.exists():
    time.sleep(0.2)
    # A node that doesn't have the service has no application either.
    if subprocess.run(["systemctl", "is-active", "--quiet", unit]).returncode != 0:
        continue
    number += 1
    name = f"{prefix}-{number}"
    try:
        with open(folder / name, "w") as file:
            file.write(name)
            file.flush()
            os.fsync(file.fileno())
        is_confirmed = (folder / name).read_text() == name
    except OSError:
        is_confirmed = False
    print(json.dumps({"name": name, "isConfirmed": is_confirmed, "at": time.monotonic()}), flush=True)

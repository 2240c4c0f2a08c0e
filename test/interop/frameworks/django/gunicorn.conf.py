import os
import time
from pathlib import Path
from typing import Any


def post_worker_init(worker: Any) -> None:
    """Logs how long the start took, in Spring Boot's words."""
    if worker.age == 1:
        ticks = int(Path(f"/proc/{worker.ppid}/stat").read_text().rpartition(")")[2].split()[19])
        seconds = time.clock_gettime(time.CLOCK_BOOTTIME) - ticks / os.sysconf("SC_CLK_TCK")
        worker.log.info("process running for %.2f", seconds)

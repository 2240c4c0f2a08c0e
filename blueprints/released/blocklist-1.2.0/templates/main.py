"""The service's process, and its command for operators."""

import time
from argparse import Namespace
from ipaddress import ip_network

import crowdsec
from detector import Detector
from enforcer import Enforcer
from judge import Protected
from kit_command import Command, Rows
from kit_host import Refused
from kit_monitor import Measurement, Watch, repeat, serve
from local import SAVED_DRY_RUN, SAVED_LIST, SETTINGS, OldAgent, ask_agent, kernel_table, saved

MAX_ROWS = 1000


def measure(enforcer: Enforcer, detector: Detector) -> Measurement:
    warnings = [enforcer.agent_warning, enforcer.disk_warning, detector.crowdsec_problem]
    if detector.tails and not any(tail.is_open() for tail in detector.tails):
        warnings.append("nothing is detected, because none of the files in accessLogs can be read")
    if detector.is_log_unreadable:
        warnings.append("a file in accessLogs doesn't have the JSON format of the built-in blueprints")
    figures = {
        "bans": len(enforcer.table.bans),
        "dropped_packets_total": enforcer.table.dropped,
        "skipped_log_bytes_total": sum(tail.skipped_bytes for tail in detector.tails),
        **{f"{name}_total": count for name, count in detector.counts.items()},
    }
    return Measurement(enforcer.problem, [warning for warning in warnings if warning], figures)


def run_service() -> None:
    enforcer = Enforcer()
    detector = Detector(enforcer)
    repeat(enforcer.follow_agent, 0.25)
    repeat(enforcer.keep, 0.25)
    repeat(detector.read_logs, 0.1)
    repeat(detector.hand_over, 0.25)
    if SETTINGS["crowdsec"]:
        repeat(detector.read_decisions, 1)
    watch = Watch(lambda: measure(enforcer, detector))
    serve("127.0.0.1", SETTINGS["healthPort"], "blocklist", watch, {"crowdsec": lambda _: detector.crowdsec_problem})


def check_node() -> None:
    try:
        Protected(SETTINGS["allow"])
    except ValueError as error:
        raise Refused(f"allow: {error}") from error
    try:
        ask_agent("/bans")
    except OldAgent:
        raise
    except Refused:
        pass  # An agent that is starting may not listen yet. The service warns if that lasts.


def check_scenarios() -> None:
    for name in SETTINGS["scenarios"]:
        crowdsec.scenario_files(name)


def bans(_: Namespace) -> Rows:
    table = kernel_table()
    if not table.frame:
        raise Refused(f"The kernel has no table {SETTINGS['table']}, so no ban is in force. Check that the service runs.")
    known = {ip_network(ban["network"]): ban for ban in (saved(SAVED_LIST) or {"bans": []})["bans"]}
    return [
        {
            "network": str(network),
            "droppedPackets": entry.packets,
            "secondsLeft": entry.seconds_left,
            "by": known.get(network, {}).get("by"),
            "reason": known.get(network, {}).get("reason"),
        }
        for network, entry in sorted(table.bans.items(), key=lambda item: -item[1].packets)[:MAX_ROWS]
    ]


def dry_run(_: Namespace) -> Rows:
    return [
        {
            "network": each["network"],
            "lastDetected": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(each["decidedAt"] / 1000)),
            "reason": each["reason"],
        }
        for each in (SETTINGS["dryRun"] and saved(SAVED_DRY_RUN)) or []
    ]


if __name__ == "__main__":
    command = Command(SETTINGS["command"], "Show what the block list does on this node. To change bans, use shoal ban.")
    command.add_table("bans", "List the bans in the kernel, those with the most dropped packets first", bans, "No bans.")
    command.add_table("dry-run", "List the clients that would be banned without dryRun", dry_run, "No clients.")
    command.main({"run": run_service, "run-crowdsec": crowdsec.start, "check-node": check_node, "check-scenarios": check_scenarios})

#!/bin/sh
# The start of each package's preinst. An older controller's "shoal upgrade" runs no checks, and neither does apt.
set -e

controller=$(dpkg-query --show --showformat='${db:Status-Status} ${Version}' shoal-controller 2>/dev/null || true)
# During its own upgrade, the controller's package is half-installed.
case ${controller% *} in '' | not-installed | config-files) controller=@PREVIOUS@ ;; esac
if dpkg --compare-versions "${controller#* }" lt @PREVIOUS@; then
  # With this prefix, the upgrade script passes the line on.
  echo "E: The controller has version ${controller#* }, and Shoal upgrades by one release at a time." >&2
  echo "Upgrade to @PREVIOUS@ first, as \"How to upgrade\" in the changelog describes" >&2
  exit 1
fi

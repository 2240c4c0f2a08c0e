#!/bin/sh
# Shoal brings the Node.js that it was tested with: the host needs none, and what is installed there isn't touched.
library=/usr/lib/shoal
# A package that is only unpacked can run too, for the checks before an upgrade.
case $0 in */usr/bin/shoal) library=${0%/bin/shoal}/lib/shoal ;; esac
case "$1 $2" in
  'agent run')
    if [ -e "$library/agent.cjs" ]; then
      # These save memory, and cost no processor time (docs/internals/decisions/0007-agent-footprint.md).
      export MALLOC_ARENA_MAX=1
      exec "$library/node" --no-node-snapshot --max-semi-space-size=4 \
        --no-allocation-site-pretenuring --heap-growing-percent=50 "$library/agent.cjs" "$@"
    fi
    ;;
  demo*) export SHOAL_COMMAND="$0" ;;
esac
exec "$library/node" "$library/shoal.cjs" "$@"

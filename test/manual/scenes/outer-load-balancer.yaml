onNode:
  Check other services through the agent: web-2
before:
  ":9894": |
    # on web-2
    systemctl restart shoal-agent
    curl -f --retry 30 --retry-all-errors --retry-delay 1 http://web-2:9894/health/edge
needsHosts:
  shoal node: asks a real load balancer

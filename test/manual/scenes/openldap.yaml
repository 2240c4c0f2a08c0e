packages: directory
onNode:
  LDAPCONF: web-1
  ldapwhoami: web-1
varies:
  # Random IDs, and the measured lag and clock.
  service report: '\d+(?= +open)|[\d.]+ +-?[\d.]+(?= +-$)'

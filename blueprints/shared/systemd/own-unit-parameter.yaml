ownUnit:
  type: boolean
  default: false
  description: Under systemd, run as shoal-<<name>>-SERVICE instead of the package's unit, so that a host can have several

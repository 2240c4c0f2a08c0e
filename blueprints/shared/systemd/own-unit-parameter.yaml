ownUnit:
  type: boolean
  default: false
  description: >-
    Run in the systemd unit shoal-<<name>>-SERVICE instead of the package's unit, so that one host can run several
    such services

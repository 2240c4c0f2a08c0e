skip:
  shoal node: needs hosts that are upgraded to Debian 13, as in the lab's postgresql-major-upgrade
  shoal service run: needs hosts that are upgraded to Debian 13, as in the lab's postgresql-major-upgrade

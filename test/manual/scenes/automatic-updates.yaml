skip:
  apt.conf.d: needs a node that apt has updated, as in the lab's systems-restarts-edge
  maintenance show: needs a node that apt has updated, as in the lab's systems-restarts-edge

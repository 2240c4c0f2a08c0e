skip:
  See what is behind: needs a cluster of 0.3.0, as in the lab's upgrade-last-release

skip:
  See what is behind: needs an upgraded cluster, as in the lab's upgrade-last-release

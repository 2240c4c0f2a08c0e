skip:
  Recognize the situation: needs an outage, as in the lab's outage-year-365 and operate-move
  If the host is lost: needs an outage, as in the lab's outage-year-365 and operate-move
  Check the cluster: needs an outage, as in the lab's outage-year-365 and operate-move

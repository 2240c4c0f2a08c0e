skip:
  Adopt it: needs a host that already runs nginx

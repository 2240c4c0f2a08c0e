skip:
  uniq -c: the counts are random

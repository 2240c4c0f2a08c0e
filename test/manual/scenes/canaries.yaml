numbersVary:
  uniq -c: the backend is chosen at random

varies:
  # The backend is chosen at random.
  uniq -c: '\d+(?= Version)'

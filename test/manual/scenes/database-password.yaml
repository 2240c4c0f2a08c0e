onNode:
  psql: web-1

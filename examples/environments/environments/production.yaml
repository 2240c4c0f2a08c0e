cluster: production
services:
  web:
    nodes: [web-1, web-2] # a list replaces
    params:
      workerConnections: 4096 # a mapping merges, so the other parameters stay
  lb:
    nodes: [lb-1, lb-2]
  preview: null # null removes

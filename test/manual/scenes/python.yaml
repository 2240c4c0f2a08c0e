nodes: [web-1, web-2]

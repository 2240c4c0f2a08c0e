nodes: [web-1]
setup: |
  mkdir target; echo never started > target/shop.jar

nodes: []
setup: cp -r "$REPOSITORY/examples/environments/." .

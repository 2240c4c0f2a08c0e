license: false
setup: cp /run/shoal.license .

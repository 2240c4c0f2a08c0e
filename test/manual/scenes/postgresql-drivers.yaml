skip:
  node pg.mjs: needs a database and the driver; the lab test data-drivers runs each program

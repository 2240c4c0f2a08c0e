skip:
  node pg.mjs: needs a database and the driver; the lab test postgresql-drivers runs each program

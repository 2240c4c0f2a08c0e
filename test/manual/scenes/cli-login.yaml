skip:
  Log in from the command line: needs an approval in the console; the lab test people-login runs it

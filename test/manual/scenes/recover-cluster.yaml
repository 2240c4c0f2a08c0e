skip:
  1. Restore the controller: &lab needs a bucket and new hosts; the lab test data-off-site follows it
  2. Remove the lost nodes: *lab
  3. Add the new hosts: *lab
  4. Restore the data: *lab
  5. Resume backups: *lab

skip:
  Start the members: needs three hosts; the lab's controllers-etcd-setup runs it
  Check the members: needs three hosts; the lab's controllers-etcd-setup runs it

skip:
  Move to etcd: needs three hosts; the lab's controllers-etcd-setup runs it
  Add a controller: needs three hosts; the lab's controllers-etcd-setup runs it
  Check the result: needs three hosts; the lab's controllers-etcd-setup runs it

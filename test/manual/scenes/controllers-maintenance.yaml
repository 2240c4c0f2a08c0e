skip:
  controller ls: needs three controllers; the lab's controllers-etcd-setup runs it

/** The operations that change something without taking a base, by the reason why they need none. */
export const withoutBase: Readonly<Record<string, string>> = {
  'It only adds. A name that exists is refused, or the new thing gets an ID of its own.': `
    token.create api-token.create user.add consumer.create addition.create alert.silence
    account.factor.add account.factor.challenge backup.create controller.token`,
  'It adds content that never changes under its version or checksum.': `
    blueprint.add upload.write upload.add upgrade.write upgrade.add`,
  'It keeps the other licenses, and of one with the same ID the later issue.': 'license.install',
  'It names an ID, a version, a checksum or a list, which still means what the caller saw.': `
    license.remove blueprint.remove upload.remove token.revoke alert.unsilence account.factor.remove
    account.factor.confirm account.cli-login.approve account.cli-login.deny git.approve backup.confirm
    service.purge task.resolve gossip-key.install gossip-key.use gossip-key.remove upgrade.start
    node.approve-move`,
  'The old name is its base: after another rename, no node has it.': 'node.rename',
  'The current password is its base.': 'account.change-password',
  'It changes only the fields that it is given, and no form sends back what it has read.': 'git.follow',
  'It sets one state, which its name or its own input says. Nothing that was read is written back.': `
    node.drain node.undrain node.readmit user.disable user.enable api-token.resume firewall.close
    git.pause git.resume under-attack.start under-attack.stop setting.enable-defaults ban.add ban.remove
    gossip-key.ignore`,
  'It ends access, which must work whatever has changed since.': `
    user.remove user.end-sessions user.reset-password user.reset-second-factor api-token.revoke
    consumer.revoke account.logout account.end-sessions console.reset git.unfollow`,
  'The controller makes the new keys. The caller sends nothing that could be outdated.': `
    api-token.rotate consumer.rotate key.rotate gossip-key.rotate certificate.renew-ca git.create-webhook
    controller.rotate-credentials account.factor.renew-codes`,
  'It removes a member or an unused key, after checking the current state.': `
    node.remove controller.remove key.remove`,
  'It steers a process, and is refused unless the current state of that process allows it.': `
    rollout.pause rollout.resume rollout.promote rollout.retry rollout.abort maintenance.abort
    addition.check addition.install addition.cancel gossip-key.abort upgrade.undo recovery.adopt
    recovery.apply controller.step-down controller.take-over audit.accept`,
  'It runs something from the current state, and edits nothing.': `
    service.control service.run service.stream task.run task.stream drift.repair node.retry backup.drill
    system-update.check system-update.start git.sync git.retry alert.test`,
  'It only reads, and is audited for what it reveals or whom it contacts.': `
    backup.key host.probe adoption.plan`,
};

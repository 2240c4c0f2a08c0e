converger:
  a manifest is converged, changed by reload, and left alone when it holds:
    toy: config:done start run:done config:done reload run:done
  a file that was found good is judged again only when something was changed since:
    toy: a:done b(true) b:done config:done start run:done b:done
  a file that its program refuses is refused before anything is touched:
    toy: marker:done config:done start run:done config:failed config:failed
  what never becomes healthy is undone and the old configuration serves on:
    toy: config:done start run:done made:done inside:done exec(touch) exec:done config:done reload run:done health:failed config:undone exec(rm) exec:undone inside:undone made:undone reload service:undone
  a process that dies after its reload fails the gate at once:
    toy: config:done start run:done health:failed drain stop config:undone undrain
  a process that ends at once fails its step with its own last words:
    toy: config:done start run:failed drain stop config:undone undrain config:done start run:failed drain stop config:undone undrain
  a service that the manifest no longer names is stopped; its files are left:
    one: config:done start run:done stop remove:done
    two: config:done start run:done stop remove:done start service:undone
    heir: config:done start run:done health:failed
  changed members are rendered and reloaded:
    toy: once(sh) once:done config:done start run:done config:done reload run:done
  an unhealthy service gets new members in a file that it isn't told about:
    toy: members:done config:done start run:done members:done members:done
  a change has ended once it is in effect for members that joined meanwhile:
    toy: wait:done config:done start run:done config:done reload run:done
  a failed update to changed members is retried, although they change no more:
    toy: members:done config:done start run:done members:failed members:done
  an agent that starts again neither reloads nor restarts:
    toy: config:done start run:done
  the content of files that others may not read is never shown:
    toy: config:done start run:done config:done reload run:done config:done reload run:done config:done reload run:done
  the latest offer replaces one that was not begun:
    toy: wait(sh) wait:done wait:undone config:done start run:done
  a step that fails names its command and shows its last lines:
    toy: x(sh) x:failed x:undone x(sleep) x:failed x:undone x(nothing-like-it) x:failed x:undone x(true) x:failed x:undone config:done start run:done f:failed
disruption-triggers:
  a rollout restarts the last healthy instance only once another one is back, but reloads it at once:
    toy: config:done start run:done config:done reload run:done availability:done drain drain:done config:done reload run:done undrain drain:done
  a restart waits until the load balancers have confirmed the drain, but not beyond its timeout:
    toy: config:done start run:done drain drain:done config:done reload run:done undrain drain:done drain drain:done config:done reload run:done undrain drain:done
loop/service-updates:
  a load balancer follows during another service's step and its undo, and isn't rolled back:
    lb: config:done start run:done config:done reload run:done config:done reload run:done
    toy: config:done start run:done drain drain:done slow(sh) slow:done fails(false) fails:failed fails:undone slow(sh) slow:undone service:undone undrain drain:done
  a load balancer that the revision changes too follows before its turn:
    lb: config:done start run:done config:done reload run:done config:done reload run:done
    toy: slow(sh) slow:done config:done start run:done
  a load balancer that the revision changes too follows after its turn:
    lb: config:done start run:done config:done reload run:done config:done reload run:done
    toy: slow(sh) slow:done config:done start run:done
  a load balancer follows during its own drain and gate:
    lb: config:done start run:done drain config:done reload run:done drain:done config:done restart run:done undrain drain:done config:done reload run:done gate:failed drain drain:done config:undone restart service:undone undrain drain:done config:done reload run:done
  a local proxy gets its nodes during its own service's step:
    toy: proxy.db.members:done config:done start run:done drain drain:done slow(sh) proxy.db.members:done slow:done config:done reload run:done undrain drain:done proxy.db.members:done
  a service that fails with the new members doesn't keep them from a load balancer:
    toy: config:done start run:done picky(test) picky:failed picky:undone service:undone
    lb: config:done start run:done config:done reload run:done
  what a killed agent has left of a side attempt is applied again:
    lb: config:done start run:done config:done reload run:done
attempt/gate:
  "who holds the port may answer well: a process that gives up on it fails":
    web: start run:done health:failed drain stop undrain
attempt/keep-migrated:
  a version that is refused after its task keeps running until it is accepted:
    toy: config:done start run:done drain drain:done config:done reload run:done rehearsal:failed drain:done drain undrain drain rehearsal:failed undrain
  a later service's failure neither stops nor drains a migrated worker:
    toy: config:done start run:done drain drain:done config:done reload run:done rehearsal:done undrain drain:done
    later: fails(false) fails:failed fails:undone
  an old process that was never replaced keeps running:
    toy: config:done start run:done drain drain:done run(false) run:failed service:undone undrain drain:done
  the controller's refusal after a task drains the new version, and restarts nothing:
    toy: config:done start run:done drain
attempt/observe:
  a new service is used by load balancers while it is watched, and removed if it fails:
    toy: config:done start run:done gate:failed drain stop config:undone undrain
attempt/recovery:
  killed in the middle of a step, the next agent waits for its command and goes on:
    toy: block(sh) block:done config:done reload run:done
  "killed in the middle, and failing after: all of both agents is undone":
    toy: block(sh) block:failed block:undone made:undone marker:undone service:undone
  a process that restarts with the new files before its turn gets the old ones back:
    toy: config:done start run:done config:done block(sh) block:done fail(false) fail:failed fail:undone block:undone config:undone reload service:undone
  killed while undoing, the next agent undoes the rest:
    toy: slow(sh) slow:undone marker:undone service:undone
  stopped gracefully in the middle of a step, the next agent goes on:
    toy: block(sh) block(sh) block:done config:done start run:done
  an attempt that ends the agent each time is given up and undone:
    toy: marker:done config:done start run:done marker:done block(sh) block(sh) block(sh) block(sh) block(sh) block(sh) block:undone marker:undone service:undone
  what could not be undone is mended by converging to what runs, when that is asked for:
    toy: marker:done config:done start run:done spoil(sh) spoil:failed spoil(false) spoil:failed service:undone marker:done
  a state that is no state is refused, not overwritten:
    toy: config:done start run:done
attempt/rehearse:
  a bad change is found and undone while load balancers avoid the service:
    toy: config:done start run:done drain drain:done config:done reload run:done rehearsal:failed config:undone reload service:undone undrain drain:done
  a new load balancer that refuses all connections fails:
    toy: config:done start run:done rehearsal:failed drain stop config:undone undrain config:done start run:done rehearsal:done
  the report names the evidence, and the steps that can not be undone:
    toy: config:done start run:done migrate(true) migrate:done config:done reload run:done rehearsal:done migrate(true) migrate:done config:done reload run:done rehearsal:failed config:undone migrate:undone reload service:undone config:done reload run:done
  a service with clients of its own leaves its port only if that is accepted:
    toy: config:done start run:done drain drain:done config:done reload run:done rehearsal:failed config:undone reload service:undone undrain drain:done drain drain:done config:done reload run:done rehearsal:done undrain drain:done gate:done
  a rehearsal after a reload ends an idle node's wait, but not a time that was set:
    toy: config:done start run:done config:done reload run:done rehearsal:done config:done reload run:done rehearsal:done gate:done
attempt/requirements:
  a plan sees past empty and outdated lists, and leaves them as they are:
    toy: etcd(apt-get) etcd:done
  plan and apply refuse with the same remedy, before any step runs:
    toy: krakend:failed redis:failed exact:failed both:failed podman:failed python3:failed haproxy:failed
  a source that fails makes a warning, and no package that is too old is installed:
    toy: web:failed web(apt-get) web:done
  after a step that may add a repository, the package step itself decides:
    toy: source(cp) source:done web:failed source(rm) source:undone source(cp) source:done web(apt-get) web:done web:failed
  an alternative is installed only if the package is too old, and is undone:
    toy: default-jre(apt-get) default-jre:done fail(false) fail:failed fail:undone default-jre(apt-get) default-jre:undone default-jre(apt-get) default-jre:done default-jre(apt-get) default-jre:done
  a new requirement that is met neither restarts a service nor checks its health:
    toy: config:done start run:done
  a virtual package with one provider is installed, and several are listed:
    toy: libvips(apt-get) libvips:done imitation(apt-get) imitation:done real(apt-get) real:done
  a version from belowVersion on is only installed by name:
    toy: gateway(apt-get) gateway:done gateway(apt-get) gateway:done
attempt/superseded:
  an attempt that drains is given up for another manifest:
    toy: config:done start run:done drain undrain drain:done
  one that waits for health goes back, drained until the old one is healthy:
    toy: config:done start run:done drain drain:done config:done reload run:done config:undone reload service:undone undrain drain:done
  one whose traffic is watched goes back at once, drained again:
    toy: config:done start run:done gate:done drain drain:done config:done reload run:done undrain drain:done drain drain:done config:undone reload service:undone undrain drain:done
  what only waits for something ends, what changes something goes on to its end:
    toy: config:done start run:done drain drain:done slow(node) slow:done slow(mv) slow:undone service:undone undrain drain:done drain drain:done slow(node) slow:done port:undone slow(mv) slow:undone service:undone undrain drain:done
  a third manifest is converged to once the second one is taken back:
    toy: config:done start run:done drain drain:done config:done reload run:done config:undone reload service:undone undrain drain:done drain drain:done config:done reload run:done undrain drain:done
  an offer that would not be acted upon interrupts nothing:
    toy: config:done start run:done config:failed drain drain:done config:done reload run:done undrain drain:done gate:done config:failed
  a download that never ends is left:
    toy: config:done start run:done drain drain:done slow:undone service:undone undrain drain:done
attempt/traffic-evidence:
  good requests end the observation, but not at once:
    toy: config:done start run:done config:done reload run:done gate:done
  an observation time that somebody has set is kept:
    toy: config:done start run:done config:done reload run:done gate:done
  a restarted process, and a service without a health check, are watched to the end:
    toy: config:done start run:done config:done restart run:done gate:done config:done reload run:done gate:done
  a process that was down counts as restarted:
    toy: config:done start run:done config:done start run:done gate:done
  many requests are no proof if they fail:
    toy: config:done start run:done config:done reload run:done gate:failed config:undone reload service:undone
  good requests take the place of healthyFor only after a reload, and if the blueprint allows it:
    toy: config:done start run:done config:done reload run:done config:done reload run:done config:done reload run:done health:failed config:undone reload service:undone config:done restart run:done health:failed config:undone restart service:undone config:done reload run:done health:failed config:undone reload service:undone
attempt/verify-rollback:
  an old version that stays unhealthy is reported, with or without a drain:
    toy: damage(sh) damage:done config:done start run:done damage(sh) damage:done damage(sh) damage:done config:done reload run:done health:failed config:undone damage(true) damage:undone reload service:undone health:failed drain drain:done damage(sh) damage:done undrain drain:done drain drain:done damage(sh) damage:done config:done reload run:done health:failed config:undone damage(true) damage:undone reload service:undone undrain drain:done health:failed
  so is one that is healthy, but fails a request that it had served:
    toy: damage(sh) damage:done config:done start run:done damage(sh) damage:done config:done reload run:done rehearsal:failed config:undone damage(true) damage:undone reload service:undone health:failed
  so is one whose change was aborted:
    toy: damage(sh) damage:done config:done start run:done damage(sh) damage:done damage(sh) damage:done config:done reload run:done config:undone damage(true) damage:undone reload service:undone health:failed
  a rollback lasts until the old version works, or until a repair arrives:
    toy: damage(sh) damage:done config:done start run:done damage(sh) damage:done config:done reload run:done health:failed config:undone damage(true) damage:undone reload service:undone damage(sh) damage:done config:done reload run:done health:failed config:undone damage(true) damage:undone reload service:undone damage(sh) damage:done config:done reload run:done
certificates/certificates:
  a refused certificate does not hold back the others that came with it:
    writer: out:done out:failed out:done out:failed out:done out:done out:done
  an expired version does not replace a valid one:
    writer: out:done
  an expired version is replaced even if the service stays unhealthy:
    writer: out:done out:done out:done health:failed out:undone
  no rollback restores an expired version:
    writer: out:done first(cp) first:done out:done peer(false) out:done out:done out:done out:done new(false) new:failed new:undone
    other: out(true) out:done first(cp) first:done out:done peer(false) peer:failed peer:undone out:undone out:done peer(false) peer:failed peer:undone out:undone
  a refused CRL is reported, and does not hold back the members:
    writer: out:done out:failed out:done out:done
  templates get the parts of a certificate, but no output shows its key:
    writer: out:done out:done out:failed
  an operator's files in the directory stay when old versions are deleted:
    writer: out:done out:done
  a deleted or changed file is drift, and is repaired:
    writer: out:done
  challenges reach the templates, and outlast a restart:
    writer: out:done out:done out:done out:failed out:done out:done
commands/leftovers:
  only what the service created for itself is deleted, and only if it is named:
    shop: d shop:done f shop/conf:done f new.conf:done f old.conf:done d manuals:done remove:done
  what another service names, or has left inside, stays:
    shop: d a-shop:done d b-shop:done d c-shop:done remove:done
    web: f web.conf:done
    blog: d b-shop/blog:done remove:done
  nothing is deleted through a link:
    shop: d lib/shop:done d shop:done remove:done
  a failed installation leaves its data, and no claim to what was rolled back:
    shop: d shop:done f new.conf:done fail(sh) fail:failed fail:undone f new.conf:undone d shop:undone
  copies of the host's files stay, and so does what an earlier agent created:
    shop: d shop:done key:done f shop/conf:done f shop/conf:done remove:done
drain/drain:
  a restart waits until the service is drained, and it serves again only when healthy:
    toy: config:done start run:done drain drain:done config:done reload run:done undrain drain:done gate:done
  what needs no draining isn’t drained:
    toy: config:done start run:done config:done reload run:done drain drain:done config:done reload run:done undrain drain:done config:failed config:done reload run:done config:done reload run:done
  a service is drained after another one that is just coming back:
    toy: config:done start run:done drain drain:done config:done reload run:done undrain drain:done
  what an operator took out just now is waited for, and stays out while it changes:
    toy: config:done start run:done drain drain:done config:done reload run:done undrain drain:done
  an agent that knows of nobody yet waits for the others before it counts on none:
    toy: config:done start run:done drain drain:done config:done reload run:done undrain drain:done
  a clock that is set back while a service changes holds nothing up:
    toy: config:done start run:done drain drain:done config:done reload run:done undrain drain:done
  a service that goes from the node is drained first:
    toy: config:done start run:done drain drain:done stop remove:done undrain
  a new service reaches another new one through a load balancer on the same node:
    toy: config:done start run:done
    lb: config:done start run:done
    client: config:done start run:done
  a restarted service may be slow at first, also behind a load balancer on its node:
    toy: config:done start run:done drain drain:done config:done reload run:done undrain drain:done gate:done
    lb: config:done start run:done config:done reload run:done
  a load balancer keeps the members that it got while an earlier service changed:
    toy: config:done start run:done drain drain:done config:done reload run:done undrain drain:done
    lb: config:done start run:done config:done reload run:done
  a load balancer on the same node hears of the draining before the service goes:
    lb: config:done start run:done config:done reload run:done config:done reload run:done config:done reload run:done config:done reload run:done
    toy: config:done start run:done drain drain:done config:done reload run:done undrain drain:done
drain/hand-over:
  a service hands over before a restart and before its removal, and can refuse:
    toy: config:done start run:done hand-over(sh) hand-over:done drain drain:done config:done reload run:done undrain drain:done hand-over(sh) config:failed hand-over(sh) remove:failed hand-over(sh) hand-over:done drain drain:done stop remove:done undrain
  a new service hands over before a rollback removes it:
    toy: config:done start run:done health:failed hand-over(sh) hand-over:done drain stop config:undone undrain
  a rollback waits for the quorum and hands over, unless the new version is unhealthy:
    toy: config:done start run:done hand-over(sh) hand-over:done drain drain:done config:done reload run:done undrain drain:done gate:failed availability:done hand-over(sh) drain drain:done config:undone reload service:undone undrain drain:done hand-over(sh) hand-over:done drain drain:done config:done reload run:done health:failed config:undone reload service:undone undrain drain:done
  a guard hands over before the guarded service is restarted or removed:
    toy: config:done start run:done config:done reload run:done stop remove:done
    guard: config:done start run:done hand-over(sh) hand-over:done hand-over(sh) hand-over:done hand-over(sh) hand-over:done
drain/open-requests:
  without the controller, a restart still waits for an open request:
    toy: config:done start run:done drain drain:done config:done reload run:done undrain drain:done drain drain:done config:done reload run:done undrain drain:done
  a drain doesn't wait for another service or node with the same port:
    toy: config:done start run:done drain drain:done config:done reload run:done undrain drain:done
    neighbor: config:done start run:done
  only a confirmed drain without other clients ends before "settle":
    toy: config:done start run:done drain drain:done config:done reload run:done undrain drain:done drain
drain/outer:
  maintenance on a node with a health port waits for outer load balancers too:
    toy: config:done start run:done
  without an outer load balancer, a service that gets requests restarts without waiting:
    toy: config:done start run:done config:done reload run:done
  a service that passes health on waits for outer load balancers, before and after:
    toy: config:done start run:done drain drain:done config:done reload run:done undrain drain:done
drain/taken-back:
  traffic that is worse than before takes the change back, drained again:
    toy: config:done start run:done drain drain:done config:done reload run:done undrain drain:done gate:failed drain drain:done config:undone reload service:undone undrain drain:done
  a change that is tried again is judged by what was before it was tried first:
    toy: config:done start run:done drain drain:done config:done reload run:done undrain drain:done gate:failed drain drain:done config:undone reload service:undone undrain drain:done drain drain:done config:done reload run:done undrain drain:done gate:failed drain drain:done config:undone reload service:undone undrain drain:done
  a service that doesn’t become healthy is drained until its old self is:
    toy: config:done start run:done drain drain:done config:done reload run:done health:failed config:undone reload service:undone undrain drain:done
  changed members that break a service are taken back, and leave nothing drained:
    toy: config:done start run:done drain drain:done config:done reload run:done health:failed config:undone reload service:undone undrain drain:done
  probes must answer in a gate, and are not asked otherwise:
    toy: config:done start run:done config:done reload run:done health:failed config:undone reload service:undone
  an agent that is killed while it drains has a successor that tells the same, and ends it:
    toy: drain drain config:done reload run:done undrain drain:done
  what an operator drained stays so across changes and restarts:
    toy: config:done start run:done drain:done config:done reload run:done drain:done
    "*": drain drain undrain
drift/drift:
  a changed, a removed and a reopened file and a removed directory are told, and left:
    toy: place:done marker:done link:done config:done start run:done
  what group and others may not read is told without its content:
    toy: config:done start run:done
  no part of a secret is told, also where a difference is cut:
    toy: open:done config:done start run:done
  by policy it is put back, and the process runs with what was put back:
    toy: config:done start run:done config:done reload run:done
  a repair that fails is undone, told, and not tried again at once:
    toy: config:done start run:done guarded(false) guarded:failed guarded:undone service:undone config:done reload run:done guarded(false) guarded:failed guarded:undone service:undone
  an operator has put back once what the policy leaves:
    toy: config:done start run:done config:done reload run:done
  what drifted, and since when, is known again after a restart:
    toy: config:done start run:done config:done reload run:done
  a repair that restarts the process drains it first:
    toy: config:done start run:done drain drain:done config:done reload run:done undrain drain:done
  a new manifest overwrites what drifted, and its process takes it:
    toy: config:done start run:done marker:done config:done reload run:done
  members that come and go are no drift, nor is it looked at while an attempt is under way:
    toy: members:done config:done start run:done members:done
  after a restart of the agent it is seen again:
    toy: config:done start run:done
  after a restart it counts on while its service can not be looked at:
    toy: members:done config:done start run:done
  a host at rest is looked at without running anything:
    toy: marker:done config:done start run:done
loop/restart-scheduler:
  changed members restart a service in its turn, and what need not wait does not:
    toy: config:done start run:done drain drain:done config:done reload run:done undrain drain:done drain drain:done config:done reload run:done undrain drain:done
    edge: config:done start run:done config:done reload run:done config:done reload run:done
loop/retry-schedule:
  what fails for a reason that passes is tried again until it works:
    toy: get:failed get:undone get:failed get:undone get:done config:done start run:done
  what fails for a reason that lasts is not:
    toy: get:failed get:undone
  "an offer ends the wait: a later request for the same tries now, another one takes its place":
    toy: get:failed get:undone get:failed get:undone get:done config:done start run:done
  a part keeps waiting while another is applied, until it has a higher attempt:
    toy: get:failed get:undone get:done config:done start run:done
    other: config:done start run:done
ahead/fetch-ahead:
  a download from before the turn touches nothing, and is not repeated:
    toy: get:done config:done start run:done get:done restart run:done
  a turn that comes early waits for the download in progress:
    toy: get:done config:done start run:done get:done restart run:done
  wrong content and a failure leave the download to the attempt:
    toy: get:done config:done start run:done get:done restart run:done get:done restart run:done
  another revision ends a download that hangs:
    toy: get:done config:done start run:done get:done restart run:done get:done restart run:done
  a request that comes after the offer is ignored:
    toy: get:done config:done start run:done get:done restart run:done
  a download is deleted if the turn never comes:
    toy: get:done config:done start run:done
steps/adopted: {}
written/written:
  a change keeps a private copy of an edited file, and of no other:
    app: plain:done open:done closed:done plain:done open:done plain:done open:done
  so does a repair:
    app: plain:done open:done closed:done plain:done
  the first copy and the nine newest stay:
    app: plain:done open:done closed:done plain:done open:done plain:done open:done plain:done open:done plain:done open:done plain:done open:done plain:done open:done plain:done open:done plain:done open:done plain:done open:done plain:done open:done plain:done open:done plain:done open:done
  a removal leaves no secret, also in copies, and can be undone:
    app: plain:done open:done closed:done plain:done open:done remove:done open:done closed:done
  files stay if the removal is rolled back, or another service takes them over:
    app: plain:done open:done closed:done remove:done remove:done
    broken: fail(false) fail:failed fail:undone
    renamed: plain:done open:done
  the files that an earlier agent wrote are known too:
    app: plain:done open:done closed:done remove:done

/**
 * The examples of all commands: a line for a shell, then ` # ` and its purpose. Each belongs to the command that it
 * calls. A group without its own shows the first example of its first commands.
 */
export const exampleLines: string = `
shoal status # Show the state of the cluster
shoal status --local # Ask this host's agent, without the controller
shoal plan cluster.yaml # Preview the changes
shoal plan cluster.yaml --on-nodes # Also check the changes on the nodes
shoal plan . --env staging --markdown --exit-code # Write a comment for a pull request
shoal apply cluster.yaml # Apply a spec, node by node
shoal apply cluster.yaml --reason 'New port' --allow-reverts # Apply from a pipeline
shoal apply cluster.yaml --strategy canary # Try it on one node first
shoal apply . --env production # Apply a folder with one of its overlays
shoal spec render . --env production # See the result of an overlay
shoal undo # Undo the last change
shoal undo shop # Return shop to its previous release
shoal undo shop --to 12 # Restore shop from revision 12
shoal undo --yes # Don't ask for confirmation
shoal init https-site host=shop.example root=/var/www/shop
shoal init api-gateway backend=http://10.0.0.5:8080 path=/users -o api.yaml

shoal service ls # Find the service with errors or missing nodes
shoal service releases shop # See who released what, and how it went
shoal service show gateway # See which nodes or backends have errors
shoal service add web nginx listenPort=8080 listenOn=node
shoal service add lb haproxy --nodes lb-1,lb-2 service=web 'tlsCertificate={ certificate: shop }'
shoal service set web listenPort=8081
shoal service set lb protection.client.burst=50 --unset sticky --plan
shoal service rm web --plan # See what removing it would change
shoal service rename api shop-api # It keeps its data, release and backups
shoal service scale api 5 # Run it on five nodes
shoal service report ldap # See how far each directory server is behind
shoal service restart api # Restart it on one node after another
shoal service restart api web-1 # Restart it on one node
shoal service reload lb
shoal service stop api web-1
shoal service start api web-1
shoal service files lb --node lb-1
shoal service run db # List the actions of db
shoal service run db switchover to=db2 # Make db2 the primary
shoal service run db backup full # Give a yes-or-no parameter by its name alone
shoal service run ldap import --file all.ldif # Upload a file for the action
shoal service run db export database=shop --output shop.dump # Save the action's output
shoal service purge shop --dry-run # Only list what it left

shoal git follow git@git.example.com:ops/cluster.git --folder deploy --env production
shoal git follow https://git.example.com/ops/cluster.git --token-file token.txt
shoal git follow --signers allowed_signers # From now on, apply only signed commits
shoal git status # See why a commit isn't applied
shoal git sync # Don't wait for the next poll
shoal git approve 4f2a91c
shoal git retry # After you have set the secret that was missing
shoal git pause
shoal git patch > emergency.patch
shoal git resume # After you have pushed the patch
shoal git resume --discard # Drop the manual changes
shoal git webhook
shoal git unfollow

shoal task ls # List all tasks, with their last and next runs
shoal task runs shop # List the runs of shop's tasks
shoal task show shop 5f0c2a91be47 # Show a run and its output
shoal task run shop clean # Run a task now, and wait for it
shoal task resolve shop 5f0c2a91be47 succeeded

shoal logs timeout --since 2h # Find a word
shoal logs 'status=5*' --histogram # See when requests failed
shoal logs 'status=5*' --fields # See which paths and nodes failed
shoal logs '"connection refused"' -C 3 # Show the lines around each hit
shoal logs -f --service web -- -health # Follow, without health checks
shoal logs --since 1d --all --json > day # Save a day of logs
shoal logs --usage # See how much of each log is stored
shoal traffic # Show requests, errors and latency of each service
shoal traffic --by backend --service lb -f # Find the backend that fails, live
shoal traffic --by call --service api # Show who calls api, and what it calls
shoal traffic --by route --since 24h # Find the slowest routes of a day
shoal events -f # Follow what happens in the cluster
shoal events --node web-1 --since 2h # Show what happened to a node
shoal events --kind service-restarted node-crashed # Show crashes
shoal stats --node web-1
shoal drift # Show what was changed on the hosts by hand
shoal drift --check # Exit with 7 if there is drift
shoal drift repair web-1 web
shoal doctor # Check this host and its cluster
shoal doctor --bundle support.tar.gz # Also collect files for support
shoal audit --user ann --since 7d # Show what a person did
shoal audit --result refused -f # Follow refused attempts
shoal audit --all --json > audit.jsonl # Export everything
shoal audit verify
shoal audit accept --reason 'Restored from a backup'
shoal incident ls
shoal incident show
shoal incident show 5d41402a
shoal alert silence --node web-1 --for 4h --reason 'New disks'
shoal alert silence --service db --alert data-not-backed-up --for 7d --reason 'The bucket is ordered'
shoal alert silences
shoal alert unsilence 3f9a0c51d2
shoal alert test

shoal revision ls
shoal revision show > cluster.yaml # Save the newest spec
shoal revision diff # Show the last change
shoal revision diff 3 7
shoal revision restore 3 # Return to revision 3
shoal rollout ls
shoal rollout show # Show the newest rollout
shoal rollout show 2 # Show the rollout of revision 2
shoal rollout watch
shoal rollout pause
shoal rollout resume --follow
shoal rollout promote --follow
shoal rollout retry --follow
shoal rollout accept --follow
shoal rollout abort --follow # Roll it back, and wait for that
shoal rollout abort --keep # End it, and leave the nodes as they are
shoal blueprint ls
shoal blueprint show nginx # Show its parameters
shoal blueprint lint ./shop
shoal blueprint new ./shop
shoal blueprint add ./shop
shoal blueprint rm shop@0.1.0
shoal blueprint update --dry-run # Show what is behind, and what would restart
shoal blueprint update db # Update one service
shoal secret set db-password # Asks for the value
shoal secret set api-key --file key.txt
shoal secret ls
shoal secret recipient # Print the key to put into .sops.yaml
shoal secret rm api-key

shoal certificate ls
shoal certificate show shop
shoal certificate renew-ca
shoal certificate ca > cluster-ca.pem
shoal certificate add shop --acme --host shop.example # Order it from Let's Encrypt, and renew it
shoal certificate add shop fullchain.pem privkey.pem # Import it, or a new version of it
shoal certificate add shop shop.pfx --use-in lb # Import it, and use it in service lb
shoal certificate add db --cluster --host db.internal # Let the cluster's CA issue it to each node
shoal certificate renew shop
shoal certificate renew shop --previous # Undo the last renewal
shoal certificate rm shop
shoal key ls
shoal key show login --jwks # Print the public keys
shoal key rotate login # Replace the key; no valid token is refused
shoal key rotate login --now # Replace a leaked key at once
shoal key rm login
shoal route test https://shop.example/admin --client 10.0.0.7 # See its route, rules and backend
shoal route test https://shop.example/ -H 'X-Canary: 1' --spec cluster.yaml # Test a spec before you apply it
shoal route maintenance on shop.example --message 'Back at 14:00' --except 10.0.0.0/8
shoal route maintenance on shop.example/cart # Only for this route
shoal route maintenance off shop.example
shoal consumer ls # See which consumers have keys, and when they last called
shoal consumer create partner-a # Create an API key
shoal consumer rotate partner-a --overlap 1d # Replace a key, and let the old one work for a day
shoal consumer revoke partner-a # End a consumer's keys now
shoal ban ls 192.0.2.7 # See whether a client is blocked, and why
shoal ban add 192.0.2.7 --for 1d --reason scanner # Block a client on all load balancers
shoal ban rm 192.0.2.7 --local # Unblock a client without the controller
shoal under-attack status
shoal under-attack on --for 2h
shoal under-attack off

shoal node ls
shoal node ls --wide # Also show hashes, leases and all services
shoal node show web-1
shoal node drain web-1 --wait # Return when it gets no more requests
shoal node undrain web-1
shoal node rename web-1 shop-1
shoal node readdress web-1 10.0.1.4
shoal node approve-move web-1 paris
shoal node readmit web-1 web-2
shoal node readmit --all
shoal node rm web-1
shoal host add web-4 --ssh ops@10.0.0.4 --site berlin
shoal host add web-5 web-6 --user ops
shoal host add --file hosts.csv
shoal host check web-4 --ssh ops@10.0.0.4
shoal host adopt web-4 nginx
shoal host remove web-4 --user ops --stop-services
shoal token create --uses 3 # Let three hosts join
shoal token ls
shoal token revoke 3f9a1c2e
shoal members
shoal members --local # Ask this host's agent
shoal network
shoal network --wait # Until encryption is on or off
shoal firewall show
shoal firewall show db # With the line that would admit each refused client
shoal firewall close db # Don't wait for the end of its recording
shoal system-update --dry-run # Show the updates of each host
shoal system-update web-1 web-2
shoal maintenance show --follow
shoal maintenance abort
shoal package fetch # Fetch what the cluster's spec needs
shoal package fetch --blueprint nginx --dir bundle # Fetch into a folder, on any computer with apt
shoal package add bundle # Add a folder that was fetched on another computer
shoal package add shoal*_arm64.deb # Add Shoal's packages for another architecture
shoal package ls
shoal package rm nginx
shoal deploy shop ./build --spec cluster.yaml # Deploy a service for the first time
shoal deploy shop target/shop-1.4.jar # Nodes store it as shop.jar
shoal deploy shop . --exclude node_modules --include .env.production
shoal upload add shop ./build # Print the reference to commit to Git
shoal upload ls shop
shoal upload rm --older-than 30d --force # Free the space of old releases
shoal image add app.tar # Add an archive from docker save
shoal image add amd64.tar arm64.tar --name app:1.4 # Add two architectures under one name
shoal image ls
shoal image rm --unused # Remove the images that no revision needs

shoal login https://shoal.example:9897
shoal logout
shoal whoami
shoal context ls
shoal context use production
shoal context rm staging
shoal user ls
shoal user add ann --role operator
shoal user set-role ann operator --site berlin # Limit her to one location
shoal user reset-password ann
shoal user reset-second-factor ann
shoal user disable ann
shoal user enable ann
shoal user rm ann
shoal session ls
shoal session end --others # End all of your other sessions
shoal api-token create deploy --role operator --ttl 30d
shoal api-token ls
shoal api-token rotate deploy --grace 1h
shoal api-token resume deploy
shoal api-token revoke deploy
shoal console reset

shoal settings show alerts > alerts.yaml # Save them for editing; secrets appear as { sealed: ID }
shoal settings set alerts alerts.yaml
shoal settings keycloak --realm staff --admin-group ops # Let that group log in as admins
echo '{ folder: backups, every: 6h }' | shoal settings set backup -
shoal settings reset sso # Turn single sign-on off
shoal settings defaults
shoal settings enable network.privateAddresses
shoal settings enable --all
shoal backup --output cluster.backup
shoal backup key > backup.key
shoal backup ls
shoal backup status
shoal backup drill
shoal backup drill db
shoal backup verify cluster.backup --key backup.key
shoal restore cluster.backup --key backup.key
shoal recovery show
shoal recovery adopt # Keep what the nodes run
shoal recovery apply # Return the nodes to the restored spec
shoal upgrade shoal*_1.2.0_*.deb # Upgrade the cluster to these packages
shoal upgrade --dry-run # Show which hosts would be upgraded
shoal upgrade add shoal*_1.2.0_*.deb # Store the packages, to upgrade later or from the console
shoal upgrade check
shoal upgrade show
shoal upgrade undo # After a failed upgrade has left only the controller on the new version
shoal upgrade sign shoal*_1.2.0_*.deb --key release.pem
shoal upgrade key create release.pem # Also writes release.pem.pub
sudo shoal upgrade key trust release.pem.pub # On each controller's host
shoal upgrade key ls
sudo shoal upgrade key rm KEY_ID
shoal license show
shoal license install shop.license --dry-run # Show what it would change
shoal license rm L-1
shoal license keygen --out acme.pem --vendor Acme --trust trusted-license-keys.json
shoal license trust acme.pem --trust trusted-license-keys.json --vendor Acme
shoal license issue --key acme.pem --vendor Acme --customer Shop --cluster any --tier e-commerce --valid-for 365d
shoal license issue --key acme.pem --trust trusted-license-keys.json --request shop.yaml --out shop.license
shoal license inspect shop.license
shoal license verify shop.license --at 2027-03-01
shoal license revoke KEY_ID --trust trusted-license-keys.json --reason lost
shoal gossip-key ls
shoal gossip-key rotate
shoal gossip-key ignore web-3
shoal gossip-key abort
shoal gossip-key install
shoal gossip-key use 9c41e07b
shoal gossip-key remove 9c41e07b
shoal controller run --config /etc/shoal/controller.yaml
shoal controller ls
shoal controller ca > controller-ca.pem
shoal controller show
shoal controller take-over
shoal controller step-down --to ctl-2
shoal controller rotate-credentials
shoal controller migrate --to etcd
shoal controller token
shoal controller add ctl-1.example:9898 --token-file token.txt
shoal controller rm ctl-3
shoal agent run --config /etc/shoal/agent.yaml
sudo shoal agent reset
sudo shoal agent stop-services
sudo shoal agent trim-logs
sudo shoal agent restore-hosts

shoal demo
shoal demo --reset # Start again with an empty state
shoal demo try bad-release # Watch a release undo itself
shoal demo try lost-node # Kill a node under traffic
shoal demo try stopped-controller # Watch the nodes degrade and recover
shoal demo traffic off
shoal demo stop node-2
shoal version
shoal completion bash > ~/.shoal.bash # Then add "source ~/.shoal.bash" to ~/.bashrc
`;

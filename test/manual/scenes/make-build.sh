# Creates the folder `build`, which the guides for applications deploy.
mkdir build
program() { printf '#!/bin/sh\n%s\n' "$2" > "build/$1"; chmod +x "build/$1"; }
program server 'exec python3 -m http.server $PORT'
program worker 'exec sleep infinity'
program invoice 'echo "Sent 3 invoices."'
program migrate 'echo "Applied 2 migrations."'
echo Hello. > build/index.html

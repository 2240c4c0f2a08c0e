# Creates app.tar, an image as `docker save` writes it. It has no program, so it can be added but not started.
set -e
mkdir image
cd image
echo Hello. > index.html
tar -cf layer.tar index.html
printf '{"architecture":"%s","os":"linux","rootfs":{"type":"layers","diff_ids":["sha256:%s"]}}' \
  "$(dpkg --print-architecture)" "$(sha256sum layer.tar | cut -c -64)" > config.json
echo '[{"Config":"config.json","RepoTags":["registry.example/team/app:1.4"],"Layers":["layer.tar"]}]' > manifest.json
tar -cf ../app.tar manifest.json config.json layer.tar

#!/bin/sh
# Puts all programs of the real cluster into the folder $1, and installs nothing on the machine.
set -eu
program=$(dirname "$(realpath "$0")")/program
umask 022
mkdir -p "$1/bin" "$1/image"
cd "$1"

if [ ! -e unpacked ]; then
  micromamba create --quiet --yes --prefix "$PWD/conda" --override-channels --channel conda-forge \
    kubernetes-server=1.34.3 kubernetes-client=1.34.3 etcd runc
  # Only unpacked: installing containerd would start its daemon.
  apt-get download containerd containernetworking-plugins
  for package in *.deb; do dpkg --extract "$package" debian; done
  rm ./*.deb
  touch unpacked
fi

# All images have one layer, which holds the program.
CGO_ENABLED=0 go -C "$program" build -buildvcs=false -ldflags='-s -w' -o "$PWD/bin/program" .
tar --create --file image/layer.tar --directory bin program
digest=$(sha256sum image/layer.tar | cut -d ' ' -f 1)
for role in pause task web; do
  printf '{"architecture":"%s","os":"linux","rootfs":{"type":"layers","diff_ids":["sha256:%s"]},"config":{"Entrypoint":["/program","%s"]}}' \
    "$(go env GOARCH)" "$digest" $role >image/$role.json
done
cat >image/manifest.json <<END
[{ "Config": "pause.json", "RepoTags": ["images.invalid/pause:1"], "Layers": ["layer.tar"] },
 { "Config": "task.json", "RepoTags": ["images.invalid/task:1"], "Layers": ["layer.tar"] },
 { "Config": "web.json", "RepoTags": ["images.invalid/web:1", "images.invalid/orders:1", "images.invalid/stock:1",
   "images.invalid/init:1", "images.invalid/sidecar:1", "images.invalid/worker:1"], "Layers": ["layer.tar"] }]
END
tar --create --file images.tar --directory image layer.tar pause.json task.json web.json manifest.json

#!/bin/sh
# Tests other versions of the library with the same spec and the same driver:
#   versions.sh go.etcd.io/raft/v3@v3.6.0 go.etcd.io/etcd/raft/v3@v3.5.36
set -eu
cd "$(dirname "$0")"
tool=${TLA_CONFORMANCE:-npx tla-conformance}
folder=$(mktemp -d)
trap 'rm -r "$folder"' EXIT

for version in "$@"; do
  package=${version%@*}
  for file in *.go; do
    sed "s#go.etcd.io/raft/v3#$package#" "$file" >"$folder/$file"
  done
  # Up to 3.6, a field name differs. Version 3.4 is only available as v0.5.
  case $version in *@v3.[0-6].* | *@v0.*) sed -i.old 's/NodeId/NodeID/' "$folder/server.go" ;; esac
  # Up to 3.3, two calls differ. Load is disabled there, because it requires a restart.
  case $version in *@v3.[0-3].*)
    sed -i.old 's/^\t}))$/\t}, nil))/; s/(&change)/(change)/; s/Load(/load(/' "$folder"/*.go ;;
  esac
  (
    cd "$folder"
    rm -f go.mod go.sum
    go mod init etcd
    go mod edit -require boundedqueue@v0.0.0 -replace "boundedqueue=$OLDPWD/../../../languages/go"
    go get "$version"
    go build -o driver .
  ) >"$folder/log" 2>&1 || { cat "$folder/log"; exit 1; }
  for model in ${MODELS:-OneServer Restarts TwoServers ThreeServers}; do
    echo "== $version, $model"
    $tool replay --config conformance.config.mjs --cfg "$model.cfg" --driver "$folder/driver" || true
  done
done

#!/usr/bin/env bash
# Uses the installed package in the sample project, so that the project has every kind of file that users store.
# addRelease.ts runs this script in a copy of the project, and sets $CLI, $WORK and $PACKAGE.
set -euo pipefail
export XDG_CACHE_HOME=$WORK/project/cache
tla() {
  echo "tla-conformance $*" >&2
  # The exit codes 1 and 2 are verdicts.
  $CLI "$@" >&2 || [ $? -le 2 ]
}

# Traces from the recorders, and from commands.
node programs/record.mjs traces > /dev/null
node programs/record.cjs traces > /dev/null
(cd forms/full && tla record --out ../../traces/recorded.ndjson)
tla shrink traces/wrong.ndjson --out traces/shrunk.ndjson
printf 'set holder = c3\nnext\nskip\nsave saved.test.ts\n' | tla debug broken.ndjson --terminal
tla check good.ndjson --reporter itf=traces/good.itf.json
# A suite, the shards of a check and of a replay, coverage, a graph, and a run directory.
tla replay --spec desk/Desk.tla --cfg desk/Desk.cfg --driver desk/driver.mjs --emit vitest --out suite
for n in 1 2; do
  tla check good.ndjson broken.ndjson stolen.ndjson --shard $n/2 --reporter "blob=blobs/check-$n.blob"
  tla replay --spec desk/Desk.tla --cfg desk/Desk.cfg --driver desk/driver.mjs --shard $n/2 --reporter "blob=blobs/replay-$n.blob"
done
tla check good.ndjson --coverage --out-dir "$WORK/covered" && tla coverage "$WORK/covered/coverage.json" --out coverage.json
tla graph --out lock.dot --no-branches
rm -r runs
tla run --config forms/json/conformance.config.json
tla check good.ndjson --coverage --out-dir kept
# The files that init writes for JavaScript and TypeScript.
for language in js ts; do
  mkdir -p "new-$language/src"
  cp Lock.tla Lock.cfg "new-$language"
  echo '{ "name": "new", "type": "module" }' > "new-$language/package.json"
  [ $language = js ] || echo '{}' > "new-$language/tsconfig.json"
  (cd "new-$language" && tla init && rm -rf runs)
done

# Projects in other languages: the files from init and types, the user's driver, and traces from Python and Go.
for types in python/conformance/spec.py go/conformance/spec.go rust/src/spec.rs \
  java/src/test/java/conformance/Spec.java cpp/conformance/spec.hpp; do
  language=${types%%/*}
  cp post/Post.tla post/Post.cfg "new/$language"
  (cd "new/$language" && tla init && cp -r mine/. . && rm -r mine && tla types --out "${types#*/}")
done
(cd new/python && python3 conformance/model.py record traces)
(cd new/go && go run ./conformance record traces)
# Graph files, the traces of a restarted program, and a report on several specs.
(cd post && tla graph --no-branches --out Post.graph.json && tla replay --emit json --out suites)
for action in Acquire Release; do node programs/restart.mjs again/lock.ndjson $action || true; done
(cd post/several && tla check --project office --reporter blob=office.blob)
# Operations from the recorder of each language. The programs are built outside the project, with the files from init.
(
  cp -r shelf "$WORK/shelf" && cd "$WORK/shelf"
  to=$WORK/project/shelf/recorded
  copy() { mkdir -p "$2" && cp "$(find "$WORK/project/new" -name "$1" | head -1)" "$2"; }
  node javascript/record.mjs "$to"
  copy tla.py python && python3 python/shelf.py record "$to"
  copy tla.go go/tla && (cd go && go run . record "$to")
  copy tla.rs rust && rustc --edition 2021 -A warnings -o rust/shelf rust/main.rs && rust/shelf record "$to"
  copy Tla.java java && javac -d java java/*.java && java -cp java Shelf record "$to"
  copy tla.hpp cpp && g++ -std=c++17 -pthread -o cpp/shelf cpp/shelf.cpp && cpp/shelf record "$to"
  [ "$(ls "$to"/*/*.ndjson | wc -l)" = 12 ]
)
# The result that run caches for a commit.
(
  cd linked
  # This must give the same commit as COMMIT in cases/common.ts.
  export GIT_AUTHOR_DATE="1767225600 +0000" GIT_COMMITTER_DATE="1767225600 +0000"
  git init -q --object-format=sha1 && git add -A
  git -c user.name=user -c user.email=user@localhost -c commit.gpgsign=false commit -q -m files
  tla run
  rm -rf .git runs
)
# A saved failure of a simulation, a counterexample, a witness, and a lock file without its jars.
(cd gate && GATE=broken tla replay --simulate 20 --depth 20 && tla model --cfg Few.cfg --out-dir saved)
find gate/saved -type f ! -name '*.path.json' -delete
(cd jobs && tla check logs/whole.log --witness witnesses)
mkdir pinned
cp Lock.tla Lock.cfg conformance.config.json good.ndjson pinned
(cd pinned && node ../programs/pin.mjs "$(find "$PACKAGE/dist" -name 'tla*.jar' | head -1)" && rm -r vendor)
ls gate/regressions/*.path.json gate/saved/*/*.path.json jobs/witnesses/*/Witness.tla > /dev/null
# A shard of a log with many keys, and a run of a cluster.
(cd keys && tla check wrong.log --shard 1/2 --reporter blob=first.blob)
(cd servers && tla record --schedule lost --runs 1 --out kept && cp runs/*/traces/lost-1/schedule.scenario kept)
# Large integers in traces, a shard, a path file, a suite and a graph file.
(
  cd wallet && node record.mjs
  tla check traces --shard 1/1 --reporter blob=all.blob
  WALLET=broken tla replay --simulate 5 --depth 5
  tla replay --emit vitest --out suite
  tla graph --no-branches --out Wallet.graph.json
)
# A config file that init proposes for a log, and the editor's task.
mkdir proposed
cp Lock.tla Lock.cfg raw/lock.log proposed
(cd proposed && tla init --log lock.log --vscode && rm -rf runs)
# A table of patterns that init proposes for a text log, and a graph file, a suite and a shard with choices.
mkdir proposed-rows
cp Lock.tla Lock.cfg rows/sample.log proposed-rows
(
  cd proposed-rows && tla init --log sample.log && rm -rf runs
  # The user completes the open rows.
  sed -i -E 's/"(acquire|wait|release) by client \{_\}": "\?"/"\1 by client {c}": "\u\1"/; s/ok": "\?"/ok": null/
    s|// (constants: \{ Client)|\1|' conformance.config.mjs
)
(
  cd bag && tla graph --no-branches --out Bag.graph.json
  tla replay --emit vitest --out suite
  BAG=broken tla replay --simulate 5 --depth 6
  BAG=broken tla run --no-mutation --shard 1/1 --reporter blob=all.blob
  rm -r runs
)
# The shards of a check and of a run with doubts.
(
  cd doubts
  for n in 1 2; do tla check --shard $n/2 --reporter "blob=check-$n.blob"; done
  tla run --no-mutation --shard 1/1 --reporter blob=run.blob
  rm -r runs
)

# Keep only those parts of the run directories and the cache that later commands read.
find runs kept -type f ! -name '*.json' ! -name '*.html' ! -name '*.ndjson' -delete
rm -rf new/*/runs post/runs post/several/runs forms/full/runs gate/runs jobs/runs keys/runs servers/runs wallet/runs brokers
find . -name __pycache__ -prune -exec rm -r {} +
rm -rf cache/tla-conformance/{classes,support} cache/tla-conformance/java-*.json cache/tla-conformance/*.jar forms/json/junit.xml
find . -type d -empty -delete

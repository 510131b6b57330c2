#!/bin/bash
# Reproduces a race of ZooKeeper 3.8.0 (see ../README.md): races.sh early-ack | commit-in-sync | old-vote
# Run it in an empty directory. It needs Debian's package zookeeper, and ports 21810 to 21833 on loopback.
set -eu
java=(java -Xmx128m -XX:TieredStopAtLevel=1 -Dzookeeper.admin.enableServer=false
  -cp /usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar:/usr/share/java/commons-cli.jar
  -Dorg.slf4j.simpleLogger.log.org.apache.zookeeper.server.quorum=trace)
trap 'kill -9 $(jobs -p) 2>/dev/null || true' EXIT

start() { # ID LOG [JVM OPTION]
  mkdir -p "$1"
  echo "$1" >"$1/myid"
  printf '%s\n' "dataDir=./$1" "clientPort=2181$1" clientPortAddress=127.0.0.1 \
    tickTime=2000 initLimit=10 syncLimit=5 >"$1.cfg"
  for id in 1 2 3; do echo "server.$id=127.0.0.1:2182$id:2183$id"; done >>"$1.cfg"
  "${java[@]}" "${@:3}" org.apache.zookeeper.server.quorum.QuorumPeerMain "$1.cfg" >"$2" 2>&1 &
}
await() { timeout 60 sh -c "until grep -Es '$1' $2; do sleep 0.2; done"; } # PATTERN LOG
client=("${java[@]}" org.apache.zookeeper.ZooKeeperMain -server 127.0.0.1:21813)

start_quorum() {
  start 2 follower.log
  start 3 leader.log
  await ' - broadcast' leader.log >/dev/null
}

# Starts a server under a debugger, which holds one thread at a breakpoint.
start_held() { # ID LOG BREAKPOINT
  start "$1" "$2" -agentlib:jdwp=transport=dt_socket,server=y,suspend=y,address=127.0.0.1:21810
  await 'Listening' "$2" >/dev/null
  mkfifo commands
  jdb -attach 127.0.0.1:21810 <>commands >jdb.log &
  await 'main.1.' jdb.log >/dev/null
  printf '%s\n' "stop thread $3" cont >commands
}

case "${1:-}" in
early-ack) # Server 1 is held before it acknowledges NEWLEADER, but the leader logs that it has.
  start_quorum
  start 1 first.log
  await ' - broadcast' first.log >/dev/null
  "${client[@]}" set / 1 >client.log 2>&1
  kill $!
  "${client[@]}" set / 2 >client.log 2>&1
  start_held 1 joiner.log 'at org.apache.zookeeper.server.quorum.Learner:769'
  await 'Breakpoint hit' jdb.log
  sleep 2
  grep 'NEWLEADER-ACK message from 1' leader.log | tail -n +2 | grep . && exit
  ;;
commit-in-sync) # A follower joins while a client writes.
  start_quorum
  "${client[@]}" < <(yes 'set / 1') >client.log 2>&1 &
  for round in $(seq 100); do
    start 1 "joiner-$round.log"
    await ' - broadcast|at .*syncWithLeader' "joiner-$round.log" >/dev/null
    grep -A1 -m1 NullPointerException "joiner-$round.log" && exit
    kill $!
    wait $! || true
  done
  ;;
old-vote) # Server 2 is held between the end of its election and setCurrentVote.
  start_held 2 follower.log 'in org.apache.zookeeper.server.quorum.FastLeaderElection.leaveInstance'
  start 3 leader.log
  await 'Breakpoint hit' jdb.log
  start 1 joiner.log
  await 'n.round:0xffffffffffffffff' joiner.log && exit
  ;;
esac
echo "Not reproduced. The races are early-ack, commit-in-sync and old-vote." >&2
exit 1

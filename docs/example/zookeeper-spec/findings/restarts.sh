#!/bin/bash
# Restarts a follower that has missed 50 writes, and prints the traces of two races (see ../README.md).
# Run it in an empty directory. It needs Debian's package zookeeper, and ports 21811 to 21833 on loopback.
set -eu
java=(java -Xmx128m -XX:TieredStopAtLevel=1 -Dzookeeper.admin.enableServer=false
  -cp /usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar:/usr/share/java/commons-cli.jar
  -Dorg.slf4j.simpleLogger.log.org.apache.zookeeper.server.quorum=trace)
trap 'kill $(jobs -p)' EXIT

start() { # ID LOG
  mkdir -p "$1"
  echo "$1" >"$1/myid"
  printf '%s\n' "dataDir=./$1" "clientPort=2181$1" clientPortAddress=127.0.0.1 \
    tickTime=2000 initLimit=10 syncLimit=5 >"$1.cfg"
  for id in 1 2 3; do echo "server.$id=127.0.0.1:2182$id:2183$id"; done >>"$1.cfg"
  "${java[@]}" org.apache.zookeeper.server.quorum.QuorumPeerMain "$1.cfg" >"$2" 2>&1 &
}
await_broadcast() { timeout 60 sh -c "until grep -qs ' - broadcast' $1; do sleep 0.2; done"; }

start 2 follower.log
start 3 leader.log
await_broadcast leader.log
for round in $(seq "${1:-20}"); do
  seq -f 'set / %g' 50 | "${java[@]}" org.apache.zookeeper.ZooKeeperMain -server 127.0.0.1:21813 >client.log 2>&1
  start 1 "restart-$round.log"
  await_broadcast "restart-$round.log"
  sleep 0.5
  kill $!
  wait $! || true
done

echo "Connections on which the ACK of NEWLEADER came after another ACK:"
grep ' i ACK 100000000' leader.log | sort | uniq -d
echo "Replies with a new state and an old vote:"
grep 'n.round:0xffffffffffffffff' ./*.log || true

# ZooKeeper, as Debian packages it. By default each read follows a write through the leader, which makes it linearizable.
# `--set reads=local` reads stale values. With `--set force_sync=no`, a node never syncs its log.
version: 1
name: zookeeper
options:
  reads: [quorum, sync, local]
  force_sync: ["yes", "no"]
  setup: ["yes", "no"]  # whether the client writes once before the load
  snap_count: 100000    # transactions between two snapshots, each with a new log
  reconfig: ["false", "true"]
  skip_acl: ["no", "yes"]  # Otherwise only a superuser may change the members.
lists: {servers: {each: "server.{{id}}={{host}}:2888:3888;2181", between: "\n"}}
needs:
  /usr/share/java/zookeeper.jar: apt-get install zookeeper
  /usr/bin/python3 -c "import kazoo": apt-get install python3-kazoo
node:
  files:
    "{{data}}/myid": "{{id}}"
    "{{data}}/zoo.cfg": |
      tickTime=250
      initLimit=20
      syncLimit=4
      maxSessionTimeout=60000
      dataDir={{data}}
      reconfigEnabled={{reconfig}}
      skipACL={{skip_acl}}
      maxClientCnxns=0
      forceSync={{force_sync}}
      snapCount={{snap_count}}
      admin.enableServer=false
      4lw.commands.whitelist=srvr,conf
      {{servers}}
  processes:
    zookeeper: [java, -Xmx128m, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", -Dorg.slf4j.simpleLogger.showDateTime=true,
                "-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS", -cp, "/usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar",
                org.apache.zookeeper.server.quorum.QuorumPeerMain, "{{data}}/zoo.cfg"]
  version: [java, -cp, /usr/share/java/zookeeper.jar, org.apache.zookeeper.version.VersionInfoMain]
client: [/usr/bin/python3, client.py, "{{reads}}", "{{setup}}"]
ready_check: true
# It has no deletes, because a new znode starts at version 0 again, which a cas could take for the version that it read.
workloads: {register: linearizable, set: linearizable}
search: {options: {snap_count: [600]}}
members:
  list: [/usr/bin/python3, admin.py, list, "{{host}}"]
  add: [/usr/bin/python3, admin.py, add, "{{host}}", "server.{{member_id}}={{member_host}}:2888:3888;2181"]
  remove: [/usr/bin/python3, admin.py, remove, "{{host}}", "{{member_id}}"]
  options: {reconfig: "true", skip_acl: "yes"}
  start_before_add: true

# chrony on n1 takes its time from chrony on n2, which serves the machine's clock. Neither can set a clock: see start.sh.
# n1 serves the time that it believes, so its difference from the machine's clock is the error of NTP.
# Their packets pass through n3, so delay them there. chrony takes a packet's time of arrival from the kernel, which
# stamps it before a packet fault at the same node holds it.
version: 1
name: chrony
nodes: 3
lists:
  source: {each: "{{host}}", role: source}
  relay: {each: "{{host}}", role: relay}
needs:
  # Installing the package would replace the machine's time service, so this unpacks only the program.
  chronyd: >-
    apt-get download chrony && dpkg-deb --fsys-tarfile chrony_*.deb | tar -x -C /usr/local --strip-components=2 ./usr/sbin/chronyd
  /usr/bin/python3: apt-get install python3
node:
  user: nobody
  version: [chronyd, -v]
roles:
  follower:
    nodes: [n1]
    processes:
      chronyd: [sh, "{{folder}}/start.sh", "{{data}}", "{{ip}}", "server {{relay}} port 1123 iburst minpoll -1 maxpoll -1"]
  source:
    nodes: [n2]
    passive: true
    processes:
      chronyd: [sh, "{{folder}}/start.sh", "{{data}}", "{{ip}}", local stratum 1]
  relay:
    passive: true
    processes: {relay: [/usr/bin/python3, -S, "{{folder}}/relay.py", "{{ip}}", "{{source}}"]}
client: [/usr/bin/python3, -S, client.py]
workloads:
  time:
    generate: [/usr/bin/python3, -S, workload.py, generate]
    check: [/usr/bin/python3, -S, workload.py, check]
plan:
  workload: {name: time}
  time_limit: 30s
  load: {concurrency: 2, rate: 20}
  client: {operation_timeout: 1s}
  faults: {random: {kinds: [kill], targets: [one]}}

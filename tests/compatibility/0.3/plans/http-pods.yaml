# Deletes, kills and pauses one pod of an HTTP service at a time. Use it with --attach, as docs/guides/http.md explains.
version: 1
name: http-pods
system: http
time_limit: 90s
workload: {name: requests}
faults:
  random: {kinds: [delete-pod, kill, pause], targets: [one], gap: [3s, 5s], duration: [4s, 6s]}
expect: {faults: 3}

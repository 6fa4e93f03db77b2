# Any HTTP service, without writing a client. It requests a path, and checks availability and recovery.
# Use it with --attach, as docs/guides/http.md explains. Without --attach, it tests the small server.py.
version: 1
name: http
independent_nodes: true
options:
  path: /
  port: 8080
  status: 200-299                  # codes and ranges, such as 200,301-302
  text: ""                         # that the body must contain
  timeout: 2s                      # of one request
  url: ""                          # of a Service or load balancer, which gets half of the requests
  hostname: ""                     # the name in the Host header and the certificate of the nodes
  https: ["no", "yes"]
  verify: ["yes", "no"]            # certificates
  ca: ""                           # a file of trusted certificates
  header: {secret: true, optional: true, env: ORDEAL_HTTP_HEADER}
  wait: 10s                        # for the first good answers
  availability: ["yes", "no"]      # "no" checks only recovery
  success: 95%
  outage: 3s
  recovery: 60s
needs: {python3: apt-get install python3}
node:
  processes:
    server: [python3, -S, "{{folder}}/server.py", "{{ip}}", "{{port}}"]
client: [ordeal, http-system, client, "path={{path}}", "port={{port}}", "status={{status}}", "text={{text}}", "url={{url}}",
         "hostname={{hostname}}", "https={{https}}", "verify={{verify}}", "ca={{ca}}", "wait={{wait}}",
         "success={{success}}", "outage={{outage}}"]
workloads:
  requests:
    generate: [ordeal, http-system, generate, "url={{url}}"]
    check: [ordeal, http-system, check, "path={{path}}", "url={{url}}", "availability={{availability}}",
            "success={{success}}", "outage={{outage}}"]
plan:
  workload: {name: requests}
  load: {concurrency: 6, rate: 60}
  client: {operation_timeout: "{{timeout}}"}
  faults:
    random: {kinds: [kill, pause], targets: [one], gap: [3s, 5s], duration: [4s, 6s]}
  expect: {recovery: "{{recovery}}", every_node: true}

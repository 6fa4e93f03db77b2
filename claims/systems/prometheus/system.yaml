# A service on n1 calls its database on n2 for every other request. Prometheus on n3 scrapes the service's own counters.
# The objective is 99 % of requests without an error. The alerts' windows are seconds, where production has minutes and hours.
version: 1
name: prometheus
nodes: 3
options:
  burn_rate: 14.4             # The alert fires if errors use the budget this many times too fast, in both windows.
  long_window: 5s
  short_window: 1s
lists:
  database: {each: "{{host}}", role: database}
needs: {prometheus: apt-get install prometheus, /usr/bin/python3: apt-get install python3}
node:
  version: [sh, -c, prometheus --version 2>&1]
  files:
    "{{data}}/prometheus.yml": |
      global: {scrape_interval: 250ms, evaluation_interval: 250ms}
      rule_files: [rules.yml]
      scrape_configs: [{job_name: service, static_configs: [{targets: ["{{first}}:8080"]}]}]
    "{{data}}/rules.yml": |
      groups:
        - name: service
          rules:
            - {record: "errors:long", expr: "rate(errors_total[{{long_window}}]) / rate(requests_total[{{long_window}}])"}
            - {record: "errors:short", expr: "rate(errors_total[{{short_window}}]) / rate(requests_total[{{short_window}}])"}
            - {alert: burn, expr: "errors:long > {{burn_rate}} * 0.01 and errors:short > {{burn_rate}} * 0.01"}
            - {alert: threshold, expr: "errors:short > 0.01"}
            - {alert: down, expr: "max_over_time(up[{{short_window}}]) == 0"}
roles:
  service:
    nodes: [n1]
    processes: {service: [/usr/bin/python3, -S, "{{folder}}/service.py", "{{ip}}", "{{database}}"]}
  database:
    nodes: [n2]
    passive: true
    processes: {database: [/usr/bin/python3, -S, "{{folder}}/service.py", "{{ip}}", ""]}
  monitor:
    passive: true
    processes:
      prometheus: [prometheus, "--config.file={{data}}/prometheus.yml", "--storage.tsdb.path={{data}}/tsdb",
                   "--web.listen-address={{ip}}:8080", --log.level=warn]
client: [/usr/bin/python3, -S, client.py]
ready_check: true
workloads:
  requests:
    generate: [/usr/bin/python3, -S, workload.py, generate]
    check: [/usr/bin/python3, -S, workload.py, check]
plan:
  workload: {name: requests}
  time_limit: 20s
  load: {concurrency: 8, rate: 50}
  client: {operation_timeout: 300ms}
  faults: {random: {kinds: [kill], targets: [one], role: database}}

# nginx on n1 is an edge cache in front of the origin on n2. A page's content is its version number.
version: 1
name: nginx
nodes: 2
options:
  cache: [pages, "off"]
  ttl: 1s                     # nginx counts whole seconds, so a copy lives for up to one second longer.
  reads_per_write: 10
lists:
  origin: {each: "{{host}}", role: origin}
needs: {nginx: apt-get install nginx-light, /usr/bin/python3: apt-get install python3}
node:
  user: nobody
  version: [sh, -c, nginx -v 2>&1]
  files:
    "{{data}}/nginx.conf": |
      daemon off;
      pid nginx.pid;
      events {}
      http {
        access_log off;
        client_body_temp_path temp;
        proxy_temp_path temp;
        fastcgi_temp_path temp;
        uwsgi_temp_path temp;
        scgi_temp_path temp;
        proxy_cache_path cache keys_zone=pages:1m;
        server {
          listen {{ip}}:8080;
          location / {
            proxy_pass http://{{origin}}:8080;
            proxy_cache {{cache}};
            proxy_cache_valid 200 {{ttl}};
          }
        }
      }
roles:
  edge:
    nodes: [n1]
    processes: {nginx: [nginx, -e, stderr, -p, "{{data}}", -c, nginx.conf]}
  origin:
    passive: true
    processes: {origin: [/usr/bin/python3, -S, "{{folder}}/origin.py", "{{ip}}"]}
client: [/usr/bin/python3, -S, client.py]
workloads:
  pages:
    generate: [/usr/bin/python3, -S, workload.py, generate, "{{reads_per_write}}"]
    check: [/usr/bin/python3, -S, workload.py, check]
plan:
  workload: {name: pages}
  time_limit: 20s
  load: {concurrency: 6, rate: 80}
  client: {operation_timeout: 2s}
  faults: {random: {kinds: [pause], targets: [one]}}

# Every key of an application and of `commands`. Its source is manifests, because those need no other tool.
version: 1
name: shop
manifests: [objects.yaml]
entry: [web]
other_entries: ["db:5432"]
stand_ins: {mail: smtp.example.com}
lossless_replicas: 1
allow: ["api.example.com:443", 192.0.2.0/24]
leave_out: [ConfigMap/unused]
options: {port: 8080}
commands:
  prepare: [{in: web, run: ./migrate}, {run: "true"}]
  setup: curl -fsS "$URL/login" -c jar
  write: curl -fsS "$URL/orders" -b jar -d "$MARK"
  read: curl -fsS "$URL/orders" -b jar
  requests:
    sign-up: curl -fsS "$URL/users" -d "$MARK"
    close: {before: ./open "$MARK", run: ./close "$BEFORE", in: web}
  test: curl -fsS "$URL/health"
  check: {in: db, run: ./audit}
  footprint: {orders: 1, read: 1, tokens: 0}
  values: {orders: {status: paid, paid_at: not null}}
  ignore: [jobs.attempts, audit_*]
  atomic: true
known:
  - {round: "shutdown web", symptom: half-done write, reason: The nightly job repairs such orders}

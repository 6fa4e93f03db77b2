version: 1
name: forms
options: {port: 8080, db: ["postgres:15", "mariadb:10.11"], broken: ["no", "yes"]}
compose: {path: ../compose.yaml, set: {DB: "{{db}}", BROKEN: "{{broken}}"}}
entry: [web]
commands:
  prepare: curl -fsS "$URL/create" -d ""
  requests:
    unique-index: curl -fsS "$URL/unique_index" -d "$MARK"
    row-lock: curl -fsS "$URL/row_lock" -d "$MARK"
    optimistic: curl -fsS "$URL/optimistic" -d "$MARK"
    atomic: curl -fsS "$URL/atomic" -d "$MARK"
    serializable:
      before: curl -fsS "$URL/room" -d ""
      run: curl -fsS "$URL/serializable?$BEFORE" -d "$MARK"
    retried:
      before: curl -fsS "$URL/room" -d ""
      run: curl -fsS "$URL/retried?$BEFORE" -d "$MARK"

version: 1
name: parse
compose: ../compose.yaml
entry: [parse]
options: {port: 1337}
start_timeout: 3m
commands:
  write: >
    curl -fsS -H "X-Parse-Application-Id: app" "$URL/parse/classes/Order"
    --json "{\"customer\": \"$MARK\", \"status\": \"new\"}"

version: 1
name: desk
compose: ../compose.yaml
entry: [web]
options: {port: 8080}
commands:
  setup: curl -fsS -X POST "$URL/login" > token
  write: curl -fsS "$URL/tickets" -H "Token:$(cat token)" -d "$MARK"

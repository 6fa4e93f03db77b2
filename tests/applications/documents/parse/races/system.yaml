version: 1
name: parse
compose: ../compose.yaml
entry: [parse]
options: {port: 1337}
start_timeout: 3m
commands:
  requests:
    sign-up: sh api users -d "{\"username\":\"$MARK\", \"password\":\"damson-3141\"}"
    increment:
      before: sh api classes/Stock -d '{"amount":5}' | cut -d '"' -f 4
      run: sh api "classes/Stock/$BEFORE" -X PUT -d '{"amount":{"__op":"Increment","amount":-1}}'
    role: sh api roles -d "{\"name\":\"$MARK\", \"ACL\":{\"*\":{\"read\":true}}}"

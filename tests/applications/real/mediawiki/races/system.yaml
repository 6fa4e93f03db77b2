version: 1
name: mediawiki
compose: ../compose.yaml
entry: [mediawiki]
options: {port: 80}
start_timeout: 3m
commands:
  requests:
    create: sh edit "title=$MARK&createonly=1&text=$MARK+[[Category:All]]"
    append:
      before: sh edit "title=$MARK&text=Hello" && echo "$MARK"
      run: sh edit "title=$BEFORE&appendtext=+$MARK"

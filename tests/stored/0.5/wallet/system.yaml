version: 1
name: wallet
nodes: 3
options: {port: 8080, references: [any, unique]}
needs:
  ls /usr/lib/postgresql/*/bin/postgres: apt-get install postgresql
  /usr/bin/python3 -c "import psycopg2": apt-get install python3-psycopg2
  curl: apt-get install curl
  unshare --map-user=nobody true: allow user namespaces on this machine
lists:
  database: {each: "{{host}}", role: db}
node:
  files: {"{{data}}/hba.conf": "host all all all trust\n"}
  before_first_start:
    - role: db
      run: [sh, -c, 'ln -sfn "$(ls -dv /usr/lib/postgresql/*/bin | tail -n 1)" "$0"', "{{data}}/bin"]
    - role: db
      # PostgreSQL refuses to run as root. Unlike a real `nobody`, this one can reach a store in your home folder.
      run: [unshare, --map-user=nobody, "{{data}}/bin/initdb", --no-sync, --locale=C, -U, postgres, "{{data}}/db"]
roles:
  web:
    nodes: [n1, n2]
    processes:
      web: [/usr/bin/python3, -B, "{{folder}}/server.py", "{{database}}"]
  db:
    passive: true
    processes:
      postgres: [unshare, --map-user=nobody, "{{data}}/bin/postgres", -D, "{{data}}/db", -h, "{{ip}}", -k, "", -c, "hba_file={{data}}/hba.conf"]
commands:
  prepare: curl -fsS "$URL/create-tables" -d ""
  requests:
    sign-up: curl -fsS "$URL/sign-up" -d "$MARK"
    top-up: curl -fsS "$URL/top-up" -d "$MARK"
  read: curl -fsS "$URL/rows"
  check: curl -fsS "$URL/audit?{{references}}"
known: [{round: top-up *, symptom: duplicate, reason: The bank refuses a second payment}]

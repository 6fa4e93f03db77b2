locks in memory:
  says: two requests `sign-up`
  replace:
    'login text NOT NULL UNIQUE': 'login text NOT NULL'
    'import psycopg2': "import threading\n\nimport psycopg2\n\nLOCK = threading.Lock()"
    "login: str) -> bool:\n    with connect() as db, db, db.cursor() as sql:\n": |
      login: str) -> bool:
          with LOCK, connect() as db, db, db.cursor() as sql:
              sql.execute("SELECT 1 FROM users WHERE login = %s", [login])
              if sql.fetchone():
                  return False
locks a row that does not exist:
  says: two requests `sign-up`
  replace:
    'login text NOT NULL UNIQUE': 'login text NOT NULL'
    "login: str) -> bool:\n    with connect() as db, db, db.cursor() as sql:\n": |
      login: str) -> bool:
          with connect() as db, db, db.cursor() as sql:
              sql.execute("SELECT 1 FROM users WHERE login = %s FOR UPDATE", [login])
              if sql.fetchone():
                  return False
credits a payment that it has already:
  says: the payments add up to
  replace: {'if sql.rowcount == 1:': 'if sql.rowcount >= 0:'}
gives up instead of retrying:
  says: one reference has two payments
  replace: {'reference text NOT NULL UNIQUE': 'reference text NOT NULL', 'continue  # The connection broke.': 'return False'}

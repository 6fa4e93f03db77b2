"""Keeps sets in SQLite. The style is the journal mode and the setting of `synchronous`, as in wal-full."""
import sqlite3
import sys
import threading

from kit import serve

ip, folder, style = sys.argv[1:]
journal, synchronous = style.split("-")
lock = threading.Lock()
db = sqlite3.connect(folder + "/sets.db", isolation_level=None, check_same_thread=False)
db.executescript(f"""pragma journal_mode = {journal}; pragma synchronous = {synchronous};
    pragma wal_autocheckpoint = 50;
    create table if not exists sets (key, value, padding, primary key (key, value));""")
if db.execute("pragma integrity_check").fetchone() != ("ok",):
    sys.exit("the database is corrupt")


def answer(f, key, value):
    with lock:
        if f == "read":
            return {"value": [row[0] for row in db.execute("select value from sets where key = ?", [key])]}
        db.execute("insert into sets values (?, ?, randomblob(1500))", [key, value])


serve(ip, answer)

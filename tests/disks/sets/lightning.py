"""Keeps sets in LMDB, by Debian's python3-lmdb. The style `map` writes through a mapping."""
import os
import sys

from kit import serve

if sys.flags.no_site:
    os.execv("/usr/bin/python3", ["/usr/bin/python3", "-B", *sys.argv])
lmdb = __import__("lmdb")
ip, folder, style = sys.argv[1:]
db = lmdb.open(folder, map_size=1 << 30, writemap=style == "map")
size = 1500 if style == "map" else 5000  # A write of a single page cannot be cut short.


def answer(f, key, value):
    try:
        with db.begin(write=f != "read") as transaction:
            if f == "read":
                names = [name.decode().split() for name in transaction.cursor().iternext(values=False)]
                return {"value": [int(element) for owner, element in names if owner == key]}
            transaction.put(f"{key} {value}".encode(), os.urandom(size))
    except lmdb.PanicError:  # After a failed write of its meta page, LMDB must be opened again.
        os._exit(1)
    except lmdb.Error as problem:
        raise OSError(problem) from problem


serve(ip, answer)

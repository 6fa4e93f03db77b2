"""Exits with 0 if the node says that it is read-only."""
import socket
import sys

with socket.create_connection((sys.argv[1], 7070), 1) as connection:
    connection.sendall(b'["mode", null, null]\n')
    sys.exit(0 if "read-only" in connection.makefile().readline() else 1)

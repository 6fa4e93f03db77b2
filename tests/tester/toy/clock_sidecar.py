"""No store: it listens on a port that nobody uses, and reads the clock, as a metrics exporter does."""
import socket
import time

with socket.create_server(("", 9100)):
    while time.time():
        time.sleep(0.05)

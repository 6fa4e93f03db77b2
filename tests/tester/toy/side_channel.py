"""Wrong: a counter that sends each addition once, in a small datagram. MODE is the way: `udp`, `link-local`,
or `unix`, which no network fault reaches. At the start it connects to each peer once, by TCP."""
import collections
import json
import os
import socket
import threading
import time

from wire import EVERYBODY, HOST, MODE, fail, lock, ok, serve

others = [host for host in EVERYBODY.split(",") if host != HOST]
sums = collections.Counter()
link = socket.socket({"udp": socket.AF_INET, "link-local": socket.AF_INET6, "unix": socket.AF_UNIX}[MODE],
                     socket.SOCK_DGRAM)
if MODE == "link-local":
    link.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_MULTICAST_LOOP, 0)
    link.bind(("::", 7071))
    peers = [("ff02::1", 7071, 0, socket.if_nametoindex("eth0"))]
    # The address is tentative (flag 0x40) until duplicate address detection has ended.
    while not any(line.startswith("fe80") and not int(line.split()[4], 16) & 0x40
                  for line in open("/proc/net/if_inet6")):
        time.sleep(0.05)
else:
    os.chdir(os.path.dirname(__file__))  # All nodes share this folder.

    def address(host):
        return (host, 7071) if MODE == "udp" else host + ".sock"
    link.bind(address(HOST))
    peers = [address(host) for host in others]


def greet():
    for host in others:
        while socket.socket().connect_ex((host, 7070)) != 0:
            time.sleep(0.05)


def receive():
    while True:
        key, amount = json.loads(link.recv(1000))
        with lock:
            sums[key] += amount


def answer(op):
    with lock:
        if op["f"] == "read":
            return ok(sums[op["key"]])
        if op["f"] != "add":
            return fail("unsupported")
        sums[op["key"]] += op["value"]
    for peer in peers:
        link.sendto(json.dumps([op["key"], op["value"]]).encode(), peer)
    return ok()


for task in greet, receive:
    threading.Thread(target=task, daemon=True).start()
serve(answer)

"""`relay.py ADDRESS SOURCE` passes datagrams from the follower to the source, and back."""
import socket
import sys

relay = socket.socket(type=socket.SOCK_DGRAM)
relay.bind((sys.argv[1], 1123))
source = (socket.gethostbyname(sys.argv[2]), 1123)
follower = None
while True:
    datagram, sender = relay.recvfrom(1024)
    if sender != source:
        follower = sender
        relay.sendto(datagram, source)
    elif follower:
        relay.sendto(datagram, follower)

"""One node with two bugs. An early read repeats an element. A restart forgets the first one of each set."""
import json
import os
import socket
import sys

address, path, has_bugs = sys.argv[1], sys.argv[2] + "/journal", sys.argv[3] == "on"
sets, reads, is_first = {}, 0, not os.path.exists(path)
for line in () if is_first else open(path):
    try:
        key, value = json.loads(line)
    except ValueError:
        continue  # Half a record, which nobody was promised.
    sets[key] = [] if has_bugs and key not in sets else [*sets.get(key, []), value]
journal = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_APPEND)
os.fsync(os.open(sys.argv[2], os.O_RDONLY))
port = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
port.bind((address, 7300))
while True:
    data, sender = port.recvfrom(65535)
    op = json.loads(data)
    values = sets.setdefault(op["key"], [])
    if op["f"] == "add":
        record = f"\n{json.dumps([op['key'], op['value']])}\n".encode()
        while record:
            record = record[os.write(journal, record):]
        os.fdatasync(journal)
        values.append(op["value"])
        answer = None
    else:
        reads += len(values) > 2
        answer = values + values[:1] if has_bugs and is_first and reads == 3 and len(values) > 2 else values
    port.sendto(json.dumps(answer).encode(), sender)

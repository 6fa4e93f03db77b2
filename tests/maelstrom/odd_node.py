#!/usr/bin/env python3
"""A node with one oddity, which its first argument names. Apart from that it answers from its own memory."""
import json
import os
import pathlib
import sys
import time

MODE = sys.argv[1]
seen = []
registers = {}
peers = []
name = None
if MODE == "variables":
    print(*map(os.environ.get, ["DEPLOY_TOKEN", "DATABASE", "TOKEN_TTL"]), file=sys.stderr, flush=True)


def send(dest, body, **more):
    line = json.dumps({"src": name, "dest": dest, "body": body} | more)
    if MODE == "untidy":
        line = line.replace('"type"', '"type": 0, "type"') + ",\n"
    os.write(1, line.encode() + (b"" if MODE == "no-line-feed" else b"\n"))


def call(service, **body):
    send(service, body | {"msg_id": 1})
    reply = json.loads(sys.stdin.readline())
    assert (reply["src"], reply["body"]["in_reply_to"]) == (service, 1), reply
    return reply["body"]


def try_services():
    send("lin-kv", {"type": "error", "code": 10})  # A reply to this would confuse the next call.
    assert [call("lin-tso", type="ts")["ts"] for _ in range(3)] == [0, 1, 2]
    key, value = {"a": [1]}, {"x": 0.1, "y": [None, 2**62, 2**64 + 1]}
    assert call("lin-kv", type="read", key=key)["code"] == 20
    assert call("lin-kv", type="cas", key=key, to=1, **{"from": 0})["code"] == 20
    create = {"type": "cas", "key": key, "from": 0, "to": value, "create_if_not_exists": True}
    assert call("lin-kv", **create)["type"] == "cas_ok"
    assert call("lin-kv", **create)["code"] == 22
    assert call("lin-kv", type="read", key=key)["value"] == value
    assert call("lww-kv", **create)["code"] == 20
    reads = []
    for number in range(40):
        call("lww-kv", type="write", key=number, value=number)
        reads.append(call("lww-kv", type="read", key=number).get("value"))
    assert None in reads, "lww-kv never had a stale replica"
    assert [call("lww-kv", type="read", key=0).get("value") for _ in range(10)] == [0] * 10
    for number in range(100):
        call("seq-kv", type="write", key="k", value=number)
        assert call("seq-kv", type="read", key="k")["value"] == number


def read_stale():
    """n0 writes 0 to 99, and n1 then reads until it sees the last of them."""
    done = pathlib.Path(os.environ["ORDEAL_DATA"]).with_name("written")
    if name == "n0":
        for number in range(100):
            call("seq-kv", type="write", key="k", value=number)
        done.touch()
        return
    while not done.exists():
        time.sleep(0.01)
    reads = [call("seq-kv", type="read", key="k")["value"] for _ in range(50)]
    assert 68 <= reads[0] < 99 and reads == sorted(reads) and reads[-1] == 99, reads


def before_init_ok(body):
    if MODE == "services":
        try_services()
    peers.extend(other for other in body["node_ids"] if other != name)
    if MODE == "handshake":
        text = r'''{ "body": {"z": 1, "a": [ [ ], { }, [1e3, "\\", " \" }"] ], "z": {"k": 0, "k": 1.50}},'''
        os.write(1, f'{text} "dest": "{peers[0]}", "id": 999, "src": "{name}" }}\n'.encode())
        print(sys.stdin.readline(), end="", file=sys.stderr, flush=True)
    if MODE == "deep":
        call("lin-kv", type="write", key=0, value=json.loads("[" * 80 + "]" * 80))
    if MODE == "stale":
        read_stale()
    if MODE == "early":
        for other in body["node_ids"]:
            send(other, {"type": "hello"})
        time.sleep(0.3 if name == "n1" else 0)
    if MODE == "durable" and (file := pathlib.Path(os.environ["ORDEAL_DATA"], "seen")).exists():
        seen.extend(map(int, file.read_text().split()))
    if MODE == "pid":
        pathlib.Path(sys.argv[2], str(os.getpid())).touch()
        time.sleep(60)  # It outlives its input, as a node with a timer does.


def flood():
    big = json.dumps({"src": name, "dest": name, "body": {"type": "x" * 60_000}}).encode() + b"\n"
    target, chunk = {"flood-messages": (1, big), "flood-line": (1, b"x" * 65536),
                     "flood-nonsense": (1, b"nonsense\n" * 7000), "flood-log": (2, b"log\n" * 16384)}[MODE]
    for _ in range(10**9 if MODE in ("flood-messages", "flood-line") else 1100 if target == 2 else 20):
        os.write(target, chunk)


def transact(steps):
    for f, key, value in steps:
        if f == "w" and MODE != "forgetful":
            registers[key] = value
        if MODE == "no-steps":
            return
        if f == "r":
            yield [f, key, registers.get(key, {"zero": 0, "blank": ""}.get(MODE))]
        elif MODE != "reads-only":
            yield [f, key, value]


def answer(body):
    kind = body["type"]
    if kind == "txn" and MODE != "plain":
        return {"txn": list(transact(body["txn"]))}
    if kind == "topology" and MODE == "loose":
        return {"neighbours": []}
    if kind == "broadcast" and MODE == "counted":
        for other in peers:
            send(other, {"type": "pass", "item": {"value": body["message"]}, "previous": len(seen) // 4})
    if kind == "read" and MODE == "padded":
        return {"messages": ["end", *seen]}
    if kind == "list_committed_offsets" and MODE == "invents":
        return {"offsets": dict.fromkeys(body["keys"], 777777)}
    if kind == "echo" and MODE == "nested":
        return {"echo": body}
    if kind == "echo":
        return {"echo": "\x1b[2J<script>\uffff" if MODE == "wrong" else body["echo"]}
    if kind == "generate":
        seen.append(0)
        return {"id": 2**100 + len(seen) if MODE == "wide" else len(seen)}
    if kind in ("broadcast", "add"):
        seen.append(body.get("message", body.get("delta")))
        with open(pathlib.Path(os.environ["ORDEAL_DATA"], "seen"), "a") as file:
            file.write(f"{seen[-1]}\n")
    if kind == "read" and MODE == "sum":
        return {"value": sum(seen)}
    if kind == "read" and MODE == "strings":
        return {"messages": [str(each) for each in seen]}
    if kind == "read":
        return {"messages": (seen * 2 if MODE == "twice" else seen) or None}
    if kind == "send":
        seen.append((body["key"], body["msg"]))
        return {"offset": len(seen)}
    if kind == "poll":
        skipped = 1 if MODE == "skips-first" else 0
        return {"msgs": {key: [[at, msg] for at, (its, msg) in enumerate(seen, 1)
                               if its == key and at >= start and at > skipped]
                         for key, start in body["offsets"].items()}}
    if kind == "list_committed_offsets":
        return {"offsets": {}}
    if kind == "txn":
        return {"txn": [[f, key, 12345 if f == "r" else value] for f, key, value in body["txn"]]}
    return {}


for text in sys.stdin:
    request = json.loads(text)
    asked = request["body"]
    print(text, end="", file=sys.stderr, flush=True)
    if asked["type"] == "init":
        name = asked["node_id"]
        before_init_ok(asked)
    assert name is not None, "a message came before init"
    if asked["type"] == "pass":
        seen.append(asked["item"]["value"])
    if MODE == "stalls" and len(seen) == 3:
        continue
    if "msg_id" not in asked:
        continue
    reply = {"type": asked["type"] + "_ok", "in_reply_to": asked["msg_id"]} | answer(asked)
    if MODE == "no-flush":
        print(json.dumps({"src": name, "dest": request["src"], "body": reply}))
        continue
    if MODE == "unswapped":
        send(name, reply, src=request["src"])
        continue
    if asked["type"] != "init":
        assert MODE != "crash", "the node's last words"
        if MODE == "panic":
            sys.exit("fatal error: concurrent map writes\n" + "goroutine 7 [select]:\n\tmain.go:12\n" * 500)
        if MODE == "chatty":
            os.write(1, b"got a request\n")
        if MODE == "off-by-one":
            print("sending to n2", file=sys.stderr, flush=True)
            send("n2", {"type": "hello"})
        if MODE == "loose" and asked["type"] == "read":
            reply["msg_id"] = "7"
        if MODE == "extra":
            reply["colour"] = "red"
        if MODE == "unaddressed":
            del reply["in_reply_to"]
        refused = {"no-commit": asked["type"] == "commit_offsets", "no-poll": asked["type"] == "poll",
                   "unread": asked["type"] == "read" and request["src"] == "c2"}
        if MODE == "busy" or refused.get(MODE):
            reply = {"type": "error", "code": 11, "text": "busy", "in_reply_to": asked["msg_id"]}
    send(request["src"], reply)
    if MODE.startswith("flood") and asked["type"] == "init":
        flood()

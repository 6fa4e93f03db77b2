"""A bank. Mode `plain` syncs each transfer, and `lagging` also answers reads with the balances of a second
ago. Wrong: in mode `forgets` a restart loses every transfer, and in mode `refuses` it makes all further
transfers fail."""
import json
import time

from wire import LOG, MODE, RESTARTED, append_and_sync, fail, lock, ok, serve

transfers = [json.loads(line) for line in open(LOG)] if RESTARTED and MODE != "forgets" else []


def balance(key, account, until):
    return 100 + sum(((move["to"] == account) - (move["from"] == account)) * move["amount"]
                     for move in transfers if move["key"] == key and move["at"] <= until)


def answer(op):
    with lock:
        if op["f"] == "read":
            now = time.monotonic() - (MODE == "lagging")
            return ok([balance(op["key"], account, now) for account in op["value"] or []])
        if op["f"] != "transfer":
            return fail("unsupported")
        funds = balance(op["key"], op["value"]["from"], time.monotonic())
        if funds < op["value"]["amount"] or (RESTARTED and MODE == "refuses"):
            return fail("mismatch")
        transfers.append({**op["value"], "key": op["key"], "at": time.monotonic()})
        append_and_sync(json.dumps(transfers[-1]).encode() + b"\n")
        return ok()


serve(answer)

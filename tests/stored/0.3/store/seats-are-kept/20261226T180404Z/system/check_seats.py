"""The checker: no flight is overbooked, and no confirmed booking is lost."""
import json
import sys


def check(history: list) -> dict:
    confirmed: dict = {}
    for op in history:
        if op["type"] == "ok" and op["f"] == "book":
            bookings = confirmed.setdefault(op["key"], [])
            bookings.append(op)
            if len(bookings) > 10:
                return {"verdict": "invalid", "reason": "a flight with 10 seats confirmed 11 bookings",
                        "operations": [booking["index"] for booking in bookings]}
        if op["type"] == "ok" and op["f"] == "passengers":
            for booking in confirmed.get(op["key"], []):
                if booking["value"] not in (op.get("value") or []):
                    return {"verdict": "invalid", "reason": f"passenger {booking['value']} lost a seat",
                            "operations": [booking["index"], op["index"]]}
    if not confirmed:
        return {"verdict": "unknown", "reason": "no booking was confirmed"}
    return {"verdict": "valid", "reason": f"none of {len(confirmed)} flights is overbooked"}


print(json.dumps(check([json.loads(line) for line in sys.stdin])))

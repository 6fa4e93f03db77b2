"""Administers one member of the replica set: admin.py COMMAND HOST [ARGUMENTS]."""
import sys
from typing import Any

import pymongo

ALREADY_INITIALIZED = 23
# NotWritablePrimary, ExceededTimeLimit (no secondary has caught up), ConflictingOperationInProgress
STEP_DOWN_REFUSED = (10107, 262, 117)
DECLINED = 75  # Tells Ordeal that the system refused the fault.


def connect(address: str) -> Any:
    return pymongo.MongoClient(address, directConnection=True, serverSelectionTimeoutMS=2000).admin


def reconfigure(member: str) -> None:
    """Goes to the node that `host` takes for the primary, which may be a deposed one."""
    address = admin.command("hello").get("primary") or sys.exit("no primary")
    primary = connect(address)
    if command == "remove" and member == address:
        primary.command("replSetStepDown", 5, secondaryCatchUpPeriodSecs=3)
        sys.exit("a primary cannot remove itself, so it has stepped down")
    config = primary.command("replSetGetConfig")["config"]
    known = [each for each in config["members"] if each["host"] == member]
    if command == "remove":
        config["members"] = [each for each in config["members"] if each not in known]
    elif not known:
        highest = max(each["_id"] for each in config["members"])
        config["members"].append({"_id": highest + 1, "host": member})
    config["version"] += 1
    primary.command("replSetReconfig", config, maxTimeMS=3000)


command, host = sys.argv[1:3]
admin = connect(host)
try:
    if command == "initiate":
        election_ms = int(sys.argv[4])
        admin.command("replSetInitiate", {
            "_id": "rs",
            # A replica set has at most seven voters.
            "members": [{"_id": i, "host": member, "votes": int(i < 7), "priority": int(i < 7)}
                        for i, member in enumerate(sys.argv[3].split(","))],
            "settings": {"electionTimeoutMillis": election_ms, "heartbeatIntervalMillis": election_ms // 4,
                         "catchUpTimeoutMillis": 500}})
    elif command == "list":
        print(*(member["host"] for member in admin.command("replSetGetConfig")["config"]["members"]))
    elif command in ("add", "remove"):
        reconfigure(sys.argv[3])
    elif command == "step-down":
        admin.command("replSetStepDown", 5, secondaryCatchUpPeriodSecs=3)
    else:
        sys.exit(0 if admin.command("hello").get("secondary") else 1)
except pymongo.errors.PyMongoError as error:
    code = (getattr(error, "details", None) or {}).get("code")
    if command == "step-down" and code in STEP_DOWN_REFUSED:
        print(error)
        sys.exit(DECLINED)
    if code != ALREADY_INITIALIZED:
        raise

"""Administers one member of the replica set: admin.py COMMAND HOST [ARGUMENTS]."""
import sys

import pymongo

ALREADY_INITIALIZED = 23
# NotWritablePrimary, ExceededTimeLimit (no secondary has caught up), ConflictingOperationInProgress
STEP_DOWN_REFUSED = (10107, 262, 117)
DECLINED = 75  # Tells Ordeal that the system refused the fault.

command, host = sys.argv[1:3]
admin = pymongo.MongoClient(host, directConnection=True, serverSelectionTimeoutMS=2000).admin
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

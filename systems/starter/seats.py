"""The workload: passengers book seats on flights."""
import json
import os
import random

random.seed(int(os.environ["ORDEAL_SEED"]))
count = int(os.environ["ORDEAL_COUNT"])
flights = count // 20

for passenger in range(count):
    print(json.dumps({"f": "book", "key": f"flight-{random.randrange(flights)}", "value": passenger}))
for flight in range(50):
    print(json.dumps({"f": "passengers", "key": f"flight-{flight}", "final": True}))

"""The workload: passengers book seats on flights."""
import json
import os
import random

random.seed(int(os.environ["ORDEAL_SEED"]))
flights = [f"flight-{number}" for number in range(6)]

for passenger in range(int(os.environ["ORDEAL_COUNT"])):
    print(json.dumps({"f": "book", "key": random.choice(flights), "value": passenger}))
for flight in flights:
    print(json.dumps({"f": "passengers", "key": flight, "final": True}))

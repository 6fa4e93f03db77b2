"""Turns a seed into a store, a system folder and a plan.

It leaves out only what the manual forbids, what cannot affect the store, and what would make a correct store
break its guarantee. It must not avoid a combination because Ordeal gets it wrong.
"""
import json
import pathlib
import random
import shutil

PROGRAMS = pathlib.Path(__file__).resolve().parent / "generated"
ONE_KEY = ["register", "register", "set", "set", "counter", "queue", "unique-ids", "orders"]
WORKLOADS = {
    "single": ONE_KEY + ["list-append", "bank"],
    "forwarding": ONE_KEY + ["list-append", "bank"],
    "failover": ONE_KEY + ["list-append", "bank"],
    "gossip": ["set", "crdt-set", "crdt-counter", "crdt-register"],
    "shards": ONE_KEY,
}
RETIREMENT = {"register": "operations_per_key", "set": "elements_per_key", "crdt-set": "elements_per_key",
              "counter": "additions_per_key", "crdt-counter": "additions_per_key",
              "crdt-register": "writes_per_key", "list-append": "appends_per_key"}
WORDS = ["unavailable", "LOADING", "503", "timeout", "no_leader", "read-only", "node is not ready"]
FOR_GOOD = 1e6

SERVER = ["python3", "-BS", "{{folder}}/server.py", "{{host}}", "{{data}}", "{{id}}", "{{everybody}}"]
IN_SHELL = " ".join(f'"{word}"' for word in SERVER)
LAUNCHERS = {
    "direct": {"store": SERVER},
    "sidecar": {"store": SERVER, "sidecar": ["sleep", "1000"]},
    "exec": {"store": ["sh", "-c", f"exec {IN_SHELL}"]},
    "threads": {"store": ["python3", "-BS", "{{folder}}/launcher.py", *SERVER]},
    "shell": {"store": ["sh", "-c", f"{IN_SHELL}; exit $?"]},
    "pipe": {"store": ["sh", "-c", f"{IN_SHELL} 2>&1 | cat"]},
    "session": {"store": ["setsid", "--fork", "--wait", *SERVER]},
}
# The others die of SIGTERM themselves, so nobody learns how their server ended.
REPORT_THE_END = ["direct", "sidecar", "exec", "threads"]


class Combination:
    def __init__(self, seed):
        self.seed = seed
        self.rng = random.Random(seed)
        self.architecture = self.pick(*WORKLOADS)
        self.nodes = 1 if self.architecture == "single" else self.pick(2, 3, 3, 3, 4, 5)
        self.workload = self.pick(*WORKLOADS[self.architecture])
        self.bug = self.pick(*self.possible_bugs()) if self.chance(0.6) else None
        self.launcher = self.pick(*(REPORT_THE_END if self.bug == "crashes-on-term" else LAUNCHERS))
        self.recovery = self.pick(2, 2, 3)
        self.settings = self.pick_settings()
        self.own_faults = {}
        self.plan = self.pick_plan()
        self.system = self.pick_system()

    def __str__(self):
        return f"{self.architecture} of {self.nodes}, {self.workload}, {self.bug or 'correct'}"

    def write(self, folder):
        """Creates the system, the plan, and a folder for what is outside the nodes' data."""
        shutil.copytree(PROGRAMS, folder / "system")
        (folder / "outside").mkdir()
        settings = {**self.settings, "outside": str(folder / "outside")}
        (folder / "system/settings.json").write_text(json.dumps(settings, indent=1) + "\n")
        for name, keys in ("system/system.yaml", self.system), ("plan.yaml", self.plan):
            lines = (f"{key}: {json.dumps(value)}\n" for key, value in keys.items())
            (folder / name).write_text("".join(lines))

    def pick(self, *choices):
        return self.rng.choice(choices)

    def chance(self, share):
        return self.rng.random() < share

    def possible_bugs(self):
        bugs = ["forgets", "drops-a-write", "read-only", "read-only", "stops-serving", "crashes",
                "crashes-on-term", "never-rejoins"]
        bugs += ["never-joins"] * (self.nodes > 1)
        bugs += ["never-syncs"] * (self.architecture != "failover")
        bugs += ["diverges"] * 3 * (self.architecture == "gossip")
        bugs += ["applies-twice"] * (self.workload in ("counter", "crdt-counter", "bank"))
        if self.workload == "unique-ids":
            return bugs + ["repeats-an-id"] * 2
        if self.architecture != "gossip" and self.workload in ("register", "set", "counter", "orders"):
            bugs += ["stale-reads"] * 2
        return bugs + ["loses-an-old-key", "fails-but-applies"]

    def pick_victim(self):
        if self.bug in ("forgets", "never-syncs") and self.architecture in ("forwarding", "failover"):
            return 1
        return self.rng.randint(2 if self.bug == "never-joins" else 1, self.nodes)

    def pick_settings(self):
        has_outage = self.bug in ("read-only", "stops-serving")
        optional = {"setup": 0.5, "status": 0.4, "cas": 0.3}
        return {
            "architecture": self.architecture, "workload": self.workload, "bug": self.bug,
            "victim": self.pick_victim(),
            "nth": self.pick(2, 5, 10, 20, 70 if self.bug == "loses-an-old-key" else 3),
            "trigger": self.pick("restart", "write") if has_outage else None,
            "outage_seconds": self.pick(FOR_GOOD, self.recovery * 1.5, self.recovery * 2),
            "outage_manner": self.pick("fail", "fail", "hang", "close"),
            "outage_word": self.pick("not_leader", self.pick(*WORDS)),
            "cache_seconds": self.pick(1, FOR_GOOD),
            "exit": self.pick("abort", 0, 1),
            "word": self.pick(*WORDS),
            "standby_word": self.pick("not_leader", "not_leader", "READONLY", "standby"),
            "start_seconds": [self.pick(0, 0, 0, 0.3, 1) for _ in range(self.nodes)],
            "restart_seconds": self.pick(0, 0, 0.2, 0.4),
            "warm_up_manner": self.pick("fail", "fail", "hang", "close"),
            "listens_late": self.chance(0.3),
            "handles_term": self.chance(0.5),
            "succession": self.rng.sample(range(1, self.nodes + 1), self.nodes),
            "gossip_seconds": self.pick(0.15, 0.3, 0.5),
            "finds_leader": self.architecture == "failover" and self.chance(0.4),
            "unsupported": [f for f, share in optional.items() if self.chance(share)],
            "accounts": 4, "shelves": self.pick(1, 3, 8),
            "own_keys": self.chance(0.5), "own_ping": self.chance(0.5),
        }

    def pick_plan(self):
        load = {"mode": self.pick("closed", "closed", "open"), "rate": self.pick(30, 50, 80),
                "concurrency": self.pick(1, 2, max(1, self.nodes - 1), self.nodes, self.nodes + 2)}
        client, has_policies = self.pick_client()
        faults, milliseconds = self.pick_faults()
        expect = {"operations": 5, "recovery": f"{self.recovery}s"}
        # A standby serves nobody, so it would break this expectation.
        if not has_policies and self.architecture != "failover" and self.chance(0.25):
            expect["every_node"] = True
        kinds = [event["fault"] for event in faults.get("events", [])]
        self.settings["loses_power"] = "power" in kinds + faults.get("random", {}).get("kinds", [])
        return {"version": 1, "name": "explore", "seed": self.seed, "system": {"folder": "system"},
                "nodes": self.nodes, "time_limit": f"{milliseconds}ms", "workload": self.pick_workload(),
                "load": load, "client": client, "faults": faults, "expect": expect}

    def pick_workload(self):
        workload = {"name": self.workload}
        if self.workload == "bank":
            workload["accounts"] = self.settings["accounts"]
        if self.workload in RETIREMENT:
            workload["keys"] = self.pick(2, 4)
            if self.chance(0.8 if self.bug == "loses-an-old-key" else 0.3):
                workload[RETIREMENT[self.workload]] = self.pick(1, 2, 8)
        return workload

    def pick_client(self):
        """Returns the plan's section, and whether it has client policies."""
        timeout = self.pick(400, 1000, 1000, 2000, 5000)
        client = {"operation_timeout": f"{timeout}ms"}
        attempt = {"attempt_timeout": f"{self.pick(300, timeout * 3 // 4)}ms"}
        if self.chance(0.6):
            return {**client, **self.pick({}, {}, {"sticky": False}, {"retry": True, **attempt})}, False
        some = self.rng.sample(range(1, self.nodes + 1), (self.nodes + 1) // 2)
        retries = self.pick({}, {"backoff": {"first": "50ms", "most": "1s"}}, {"budget": "10%"})
        policies = [
            {"attempts": self.pick(1, 2, 4), **attempt, **retries},
            {"breaker": {"per": self.pick("node", "all"), "failures": 3, "of": 10,
                         "open": self.pick("500ms", "5s")}},
            {"open_max": self.pick(1, 3)},
            {"balance": self.pick("random", "in-turn", "fewest", "two", "key")},
            {"nodes": ",".join(f"n{node}" for node in some)},
        ]
        for policy in self.rng.sample(policies, self.pick(1, 1, 2, 3)):
            client.update(policy)
        return client, True

    def possible_faults(self):
        # A failover store keeps its data on a shared disk, which no node's power loss reaches.
        power = ["power"] * (self.architecture != "failover")
        network = ["partition", "partition", "packets"] * (self.nodes > 1)
        return ["kill", "pause", "shutdown", "own"] + power + network

    def fault_for_the_bug(self):
        if self.bug in ("never-syncs", "crashes-on-term"):
            return "power" if self.bug == "never-syncs" else "shutdown"
        if self.bug in ("forgets", "never-rejoins") or self.settings["trigger"] == "restart":
            return self.pick(*sorted({"kill", "shutdown", "power"}.intersection(self.possible_faults())))
        return None

    def pick_faults(self):
        """Returns the plan's section, and a length of the load in milliseconds that holds the faults."""
        needed = self.fault_for_the_bug()
        if not needed and self.chance(0.1):
            return {}, 2000
        if not needed and self.chance(0.15):
            kinds = [self.name_fault(kind) for kind in self.rng.sample(self.possible_faults(), 2)]
            return {"random": {"kinds": kinds, "targets": ["one"], "gap": ["200ms", "600ms"],
                               "duration": ["300ms", "700ms"]}}, 3000
        events = [self.pick_event(self.pick(*self.possible_faults())) for _ in range(self.pick(1, 1, 2))]
        if needed:
            target = self.pick("all", *[f"n{self.settings['victim']}"] * 3)
            events[self.rng.randrange(len(events))] = {"fault": needed, "target": target}
        end = 0
        for event in events:
            at, length = end + self.pick(400, 700, 1000), self.pick(300, 600, 1000)
            # Only the primary has data that a power loss could take.
            if (self.architecture, event["fault"]) == ("forwarding", "power") and event["target"] != "all":
                event["target"] = ",".join(sorted({"n1", f"n{self.settings['victim']}"}))
            event.update({"at": f"{at}ms", "for": f"{length}ms"})
            end = at + length
        return {"events": events}, max(1500, end + self.pick(0, 300, 1000, 1000, 3000))

    def pick_event(self, kind):
        targets = ["one", "n1", f"n{self.nodes}"]
        if self.architecture in ("forwarding", "failover") and "status" not in self.settings["unsupported"]:
            targets += ["leader", "follower"]
        if kind == "partition":
            shape = self.pick("isolate-one", "halves", "one-way", *["bridge"] * (self.nodes > 2))
            return {"fault": kind, "shape": shape, "target": self.pick(*targets)}
        event = {"fault": self.name_fault(kind),
                 "target": self.pick(*targets, "all", *["minority", "majority"] * (self.nodes > 2))}
        if kind == "packets":
            event["shape"] = self.pick("delay", "loss", "duplicate", "reorder", "clog")
        return event

    def name_fault(self, kind):
        """An own fault is a file that makes the server refuse its writes, or all requests."""
        if kind != "own":
            return kind
        name = self.pick("read-only", "maintenance")
        file = "{{data}}/" + name
        self.own_faults[name] = {"inject": ["sh", "-c", f'sleep {self.pick(0, 0, 0.3)}; touch "{file}"'],
                                 "verify": ["test", "-e", file], "heal": ["rm", "-f", file]}
        if self.chance(0.1):
            del self.own_faults[name]["heal"]
        return name

    def pick_system(self):
        own = {"generate": "python3 -BS orders.py generate", "check": "python3 -BS orders.py check"}
        if self.workload == "orders":
            workloads = {"orders": own}
        else:
            workloads = {"set": "set-full"} if (self.architecture, self.workload) == ("gossip", "set") \
                else [self.workload]
        system = {"version": 1, "name": "generated", "start_timeout": "6s",
                  "lists": {"everybody": {"each": "{{host}}", "between": ","}},
                  "node": {"processes": LAUNCHERS[self.launcher]},
                  "client": "python3 -BS client.py", "workloads": workloads}
        if self.own_faults:
            system["faults"] = self.own_faults
        if self.architecture == "shards":
            system["independent_nodes"] = True
        says_not_leader = self.settings["standby_word"] == "not_leader" and not self.settings["finds_leader"]
        reports_a_role = says_not_leader or "status" not in self.settings["unsupported"]
        if self.architecture == "failover" and not reports_a_role:
            system["passive_nodes"] = True
        return system

"""Reads the notes of a generated store, and says what it did that its guarantee forbids.

It errs on one side only: damage that it names is certain, and it may miss some. From Ordeal it takes only the
times of the faults.
"""
import collections
import dataclasses
import itertools
import json
import math

# Ordeal sees a request earlier than its client program does, and an answer later.
MARGIN_SECONDS = 0.3
CLEARLY_LONGER = 1.25


@dataclasses.dataclass
class Step:
    """An operation, or one step of a transaction."""
    f: str
    key: str
    value: object
    begin: float
    end: float = math.inf
    type: str = "info"
    result: object = None

    def is_acknowledged_before(self, time):
        return self.type == "ok" and self.end + MARGIN_SECONDS < time


def read_lines(file):
    lines = []
    for line in file.read_text().splitlines() if file.exists() else []:
        try:
            lines.append(json.loads(line))
        except ValueError:
            pass  # It is empty, or its writer was killed.
    return lines


def steps_of(request, answer):
    step = Step(request["f"], request["key"], request["value"], request["at"])
    if answer:
        step.end, step.type, step.result = answer["at"], answer["type"], answer["value"]
    if step.f == "cas":
        return [dataclasses.replace(step, f="write", value=step.value[1])]
    if step.f != "txn":
        return [step]
    return [dataclasses.replace(step, f="read" if f == "r" else "add", key=key, value=value, result=value)
            for f, key, value in (step.result if step.type == "ok" else step.value)]


def is_possible_sum(total, amounts, time):
    certain = sum(amount for step, amount in amounts if step.is_acknowledged_before(time))
    open_ = [amount for step, amount in amounts
             if step.type != "fail" and not step.is_acknowledged_before(time)]
    return sum(min(0, each) for each in open_) <= total - certain <= sum(max(0, each) for each in open_)


def is_possible_counter(value, writes, time):
    return is_possible_sum(value or 0, [(step, step.value) for step in writes], time)


def is_possible_bank(balances, writes, time):
    def change(transfer, account):
        return transfer["amount"] * ((transfer["to"] == account) - (transfer["from"] == account))

    return all(is_possible_sum(balance - 100, [(step, change(step.value, account)) for step in writes], time)
               for account, balance in enumerate(balances or []))


def is_possible_register(value, writes, time):
    ends = [step.end if step.type == "ok" else math.inf for step in writes
            if step.value == value and step.type != "fail"] + [-math.inf] * (value is None)
    return bool(ends) and not any(step.begin > max(ends) + MARGIN_SECONDS
                                  for step in writes if step.is_acknowledged_before(time))


def is_possible_set(elements, writes, time):
    removed = {step.value for step in writes if step.f == "remove"}
    required = {step.value for step in writes if step.is_acknowledged_before(time)} - removed
    return required <= set(elements or []) <= {step.value for step in writes if step.type != "fail"}


def is_possible_orders(items, writes, time):
    return {step.value for step in writes if step.is_acknowledged_before(time)} <= set(items or [])


def is_possible_queue(values, writes, time):
    if any(step.f == "dequeue" and step.type == "info" for step in writes):
        return True
    delivered = [step.result for step in writes if step.f == "dequeue" and step.type == "ok"]
    enqueues = [step for step in writes if step.f == "enqueue"]
    return is_possible_orders((values or []) + delivered, enqueues, time)


def is_possible_replicated_register(value, writes, time):
    """Any write may win, because the replicas may not have seen each other's."""
    if value is None and not any(step.is_acknowledged_before(time) for step in writes):
        return True
    return any(step.value == value and step.type != "fail" for step in writes)


def are_ids_unique(_, writes, __):
    ids = [step.result for step in writes if step.type == "ok"]
    return len(ids) == len(set(ids))


IS_POSSIBLE = {"register": is_possible_register, "set": is_possible_set, "list-append": is_possible_set,
               "crdt-set": is_possible_set, "counter": is_possible_counter,
               "crdt-counter": is_possible_counter,
               "crdt-register": is_possible_replicated_register, "bank": is_possible_bank,
               "orders": is_possible_orders, "queue": is_possible_queue, "unique-ids": are_ids_unique}


class Notes:
    def __init__(self, combination, folder):
        self.combination = combination
        self.history_file = folder / "store/latest/history.jsonl"
        self.notes = collections.defaultdict(list)
        for note in sorted(read_lines(folder / "outside/notes.jsonl"), key=lambda note: note["at"]):
            self.notes[note["what"]].append(note)
        self.leave_out_last_probes()
        answers = {answer["name"]: answer for answer in self.notes["answer"]}
        self.steps = [step for request in self.notes["request"]
                      for step in steps_of(request, answers.get(request["name"]))]
        self.writes = collections.defaultdict(list)
        for step in self.steps:
            if step.f != "read":
                self.writes[step.key].append(step)
        self.is_possible = IS_POSSIBLE[combination.workload]

    def leave_out_last_probes(self):
        """The writes that follow the final reads show that the store serves. They are not in the history.

        Nor are the reads around Ordeal's own restarts, which follow those writes and are final too.
        """
        history = read_lines(self.history_file)
        offset = self.clock_offset(history) or 0
        healed = max((event["time"] / 1e9 + offset for event in history if event["f"] == "heal"), default=0)
        end = max((after["at"] for before, after in itertools.pairwise(self.notes["request"])
                   if before["final"] and not after["final"] and before["at"] > healed), default=math.inf)
        for what in "request", "data":
            self.notes[what] = [note for note in self.notes[what] if note["at"] < end]

    def bug_acted(self):
        return bool(self.notes["acted"])

    def damage(self):
        return [*self.wrong_answers(), *self.wrong_data(), *self.lost_nodes(), *self.long_outages()]

    def wrong_answers(self):
        # The others guarantee only their final state.
        if self.combination.architecture == "gossip" or self.combination.workload in ("orders", "bank"):
            return
        for step in self.steps:
            if step.f == "read" and step.type == "ok" and \
                    not self.is_possible(step.result, self.writes[step.key], step.begin):
                yield f"a read of {step.key} returned {step.result}"

    def wrong_data(self):
        copies = collections.defaultdict(dict)
        for note in self.notes["data"]:
            copies[note["copy"]] = {**({} if note["whole"] else copies[note["copy"]]), **note["values"]}
        if self.combination.architecture != "gossip":
            copies = {"the store": {key: value for copy in copies.values() for key, value in copy.items()}}
        elif entries := self.combination.plan["client"].get("nodes"):
            # The plan keeps Ordeal from the other replicas, and the verdict lists them as not checked.
            copies = {node: copy for node, copy in copies.items() if f"n{node}" in entries.split(",")}
        # Nobody can read a replica that does not serve. lost_nodes covers it.
        for note in self.notes["stuck"]:
            copies.pop(note["node"], None)
        for key, writes in self.writes.items():
            values = [copy.get(key) for copy in copies.values()]
            if not all(self.is_possible(value, writes, math.inf) for value in values):
                yield f"{key} ended as {values}"
            elif len({json.dumps(sorted(value) if isinstance(value, list) else value)
                      for value in (value or None for value in values)}) > 1:
                yield f"the replicas of {key} ended as {values}"

    def lost_nodes(self):
        if not self.combination.system.get("passive_nodes"):
            yield from (f"n{note['node']} never served again" for note in self.notes["stuck"])
        yield from (f"n{note['node']} crashed" for note in self.notes["crash"])
        for note in self.notes["crash-on-term"]:
            # Without a restart, this was the stop at the end of the run.
            if any(each["at"] > note["at"] for each in self.notes["start"] if each["node"] == note["node"]):
                yield f"n{note['node']} crashed on SIGTERM"

    def long_outages(self):
        for note in self.notes["outage"]:
            begin, end = note["at"], note["at"] + note["seconds"]
            longest = 0
            for start, stop in sorted(self.fault_times()) + [(end, end)]:
                longest = max(longest, min(start, end) - begin)
                begin = max(begin, stop)
            if longest >= CLEARLY_LONGER * self.combination.recovery:
                yield f"an outage lasted {min(longest, 999):.1f} s without a fault"

    def fault_times(self):
        """When each fault may have been active, on the clock of the notes."""
        history = read_lines(self.history_file)
        offset = self.clock_offset(history)
        if offset is None:
            return [(-math.inf, math.inf)]
        starts, stops, healed = {}, {}, math.inf
        for event in (event for event in history if event["process"] == "nemesis"):
            time = event["time"] / 1e9 + offset
            if event["f"].startswith("start-") and event["type"] == "invoke":
                starts[event["value"]["fault"]] = time
            elif event["f"].startswith("stop-") and event["type"] == "ok":
                stops[event["value"]["fault"]] = time
            elif event["f"] == "heal" and event["type"] == "ok":
                healed = time
        return [(start, stops.get(fault, healed)) for fault, start in starts.items()]

    def clock_offset(self, history):
        """Aligns the clocks by the first operation of the load that succeeded and was not a read."""
        writes = {note["name"] for note in self.notes["request"] if note["f"] != "read"}
        ours = [note["at"] for note in self.notes["answer"]
                if note["type"] == "ok" and note["name"] in writes]
        theirs = [event["time"] / 1e9 for event in history
                  if event["type"] == "ok" and event["process"] != "nemesis" and not event.get("examiner")
                  and event["f"] not in ("read", "list", "ping")]
        return ours[0] - theirs[0] if ours and theirs else None

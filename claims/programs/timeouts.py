#!/usr/bin/env python3
"""n1 calls n2, which calls n3, n4 and n5 in sequence. n2 goes on without an answer that comes too late.

A request is served if its page comes in time, and n2 had the time to make at least one call for it.
"""
from node import Body
from parts import SETTINGS, Part, now_ms, number

CHILDREN = ("n3", "n4", "n5")
ANSWER_MS = 10  # of a deadline, for the way back


class Timeouts(Part):
    def start(self) -> None:
        if self.name == "n1":
            self.at_random(number("rate"), self.request)

    def request(self) -> None:
        began, wait = now_ms(), number("parent_ms")

        def end(page: Body) -> None:
            in_time = now_ms() - began < wait
            self.measure("served", 100 if in_time and page["calls"] > 0 else 0)
            self.measure("parts", page["parts"] if in_time else 0)
            self.measure("waited", min(now_ms() - began, wait))

        self.call("n2", {"type": "page", "deadline": began + wait}, end)

    def on_page(self, request: Body, children: tuple[str, ...] = CHILDREN, parts: int = 0) -> None:
        wait = number("child_ms")
        if SETTINGS["passes_deadline"] == "yes":
            wait = min(wait, request["deadline"] - ANSWER_MS - now_ms())
        if not children or wait <= 0:
            self.reply(request, parts=parts, calls=len(CHILDREN) - len(children))
            return
        is_open = True

        def go_on(answered: int) -> None:
            nonlocal is_open
            if is_open:
                is_open = False
                self.on_page(request, children[1:], parts + answered)

        self.call(children[0], {"type": "part"}, lambda _: go_on(1))
        self.after(wait, lambda: go_on(0))

    def on_part(self, request: Body) -> None:
        self.reply(request)


Timeouts().run()

"""Correct while it runs: an id is a count and the number of the node."""
import itertools

from wire import ID, fail, ok, serve

count = itertools.count()
serve(lambda op: ok(next(count) * 10 + int(ID)) if op["f"] == "generate" else fail("unsupported"))

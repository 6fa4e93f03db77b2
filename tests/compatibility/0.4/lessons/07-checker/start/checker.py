"""Finds lost elements in the history of a set. Usage: python3 checker.py HISTORY"""
import json
import sys


def lost(history: list[dict]) -> set[int]:
    """The elements whose addition the store acknowledged, and that are gone in the end."""
    # Your code goes here. Each item of `history` has the keys "type", "f" and "value".
    return set()


with open(sys.argv[1]) as file:
    missing = lost([json.loads(line) for line in file])
print("lost:", sorted(missing))
print("invalid" if missing else "valid")  # The last line is the verdict.

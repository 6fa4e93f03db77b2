"""A log whose first entries can be dropped."""

from typing import Any

from node import Body


class Log:
    """Behaves like the list of lab 14. `entries[0]` has the index `start`, and only its term counts."""

    def __init__(self, start: int, entries: list[Body]) -> None:
        self.start = start
        self.entries = entries

    def __len__(self) -> int:
        return self.start + len(self.entries)

    def __getitem__(self, index: Any) -> Any:
        return self.entries[self._position(index)]

    def __setitem__(self, index: Any, value: Any) -> None:
        self.entries[self._position(index)] = value

    def __delitem__(self, index: Any) -> None:
        del self.entries[self._position(index)]

    def append(self, entry: Body) -> None:
        self.entries.append(entry)

    def _position(self, index: Any) -> Any:
        if isinstance(index, slice):
            return slice(self._position(index.start or 0), self._position(index.stop))
        if index is None or index < 0:
            return index
        if index < self.start:
            raise IndexError(f"entry {index} was dropped, and the log starts at {self.start}")
        return index - self.start

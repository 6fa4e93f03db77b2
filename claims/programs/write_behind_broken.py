#!/usr/bin/env python3
"""The cache keeps a write only in memory until the store has it. So a crash loses acknowledged writes."""
from write_behind import WriteBehind


class BrokenWriteBehind(WriteBehind):
    def journal(self, key: str) -> None:
        pass


BrokenWriteBehind().run()

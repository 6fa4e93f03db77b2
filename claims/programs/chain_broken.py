#!/usr/bin/env python3
"""Every node of the chain answers reads. So the head shows a write that the tail still lacks."""
from chain import Chain


class BrokenChain(Chain):
    def answers_reads(self) -> bool:
        return True


BrokenChain().run()

"""A mistake in the client: it answers "" for a key that holds nothing."""
from client import ask, main


def with_empty_text(op):
    answer = ask(op)
    return {**answer, "value": answer.get("value") or ""}


main(with_empty_text)

"""The clients that a system names with `client: {like: ...}`. See docs/guides/included-clients.md."""

from . import celery  # noqa: F401

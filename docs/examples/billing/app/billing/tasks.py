import time

from celery import shared_task
from django.conf import settings
from django.db import Error

from .models import Invoice

RETRIES = {"autoretry_for": (Error,), "max_retries": None, "default_retry_delay": 1}


@shared_task(**(RETRIES if settings.SAFE else {}))
def invoice(order: int) -> None:
    time.sleep(0.02)  # The work of rendering it.
    if settings.SAFE == "once":
        Invoice.objects.get_or_create(order_id=order)
    else:
        Invoice.objects.create(order_id=order)

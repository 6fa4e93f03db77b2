import os

SECRET_KEY = "only-an-example"
ALLOWED_HOSTS = ["localhost"]
INSTALLED_APPS = ["billing"]
MIDDLEWARE = ["django.middleware.common.CommonMiddleware"]
ROOT_URLCONF = "billing.urls"
DEFAULT_AUTO_FIELD = "django.db.models.BigAutoField"
DATABASES = {"default": {"ENGINE": "django.db.backends.postgresql", "HOST": "postgres", "NAME": "billing",
                         "USER": "billing", "PASSWORD": os.environ["DATABASE_PASSWORD"], "CONN_MAX_AGE": 60}}
CELERY_BROKER_URL = "redis://redis:6379/0"

SAFE = os.environ.get("SAFE")
if SAFE:  # A task leaves the broker only when it is done.
    CELERY_TASK_ACKS_LATE = CELERY_TASK_REJECT_ON_WORKER_LOST = True
    CELERY_BROKER_TRANSPORT_OPTIONS = {"visibility_timeout": 10}

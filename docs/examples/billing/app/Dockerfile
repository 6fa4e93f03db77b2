FROM debian:12
RUN apt-get update && apt-get install -y gunicorn python3-celery python3-django python3-psycopg2 python3-redis
COPY . /app
WORKDIR /app
USER www-data
ENV PYTHONUNBUFFERED=1 DJANGO_SETTINGS_MODULE=billing.settings

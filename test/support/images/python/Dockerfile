# Debian with the packages of the template's web service and no package sources, because a container
# on a test host reaches no mirror.
ARG BASE
FROM $BASE
RUN apt-get update && apt-get install -y --no-install-recommends curl gunicorn python3-psycopg2 \
  && rm -rf /etc/apt/sources.list /etc/apt/sources.list.d/* /var/lib/apt/lists/* /var/cache/apt/*

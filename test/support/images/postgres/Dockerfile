# PostgreSQL from Debian's package. Like the official image, it creates a database in an empty folder.
ARG BASE
FROM $BASE
RUN apt-get update && apt-get install -y --no-install-recommends postgresql && ln -s /usr/lib/postgresql/*/bin /pg
ENV PATH=/pg:$PATH PGDATA=/var/lib/postgresql/data
RUN install -d -o postgres -m 700 $PGDATA
COPY start.sh /
RUN chmod 0644 /start.sh
USER postgres
STOPSIGNAL SIGINT
HEALTHCHECK --interval=1s --retries=60 CMD pg_isready
CMD ["sh", "/start.sh"]

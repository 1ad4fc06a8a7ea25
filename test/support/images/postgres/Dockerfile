# PostgreSQL from Debian's package. Like the official image, it creates a database in an empty folder.
ARG BASE
FROM $BASE
# Every test host pulls the image, so it lacks apt's files, the query compiler and the package's own database.
RUN apt-get update && apt-get install -y --no-install-recommends postgresql && ln -s /usr/lib/postgresql/*/bin /pg \
  && rm -rf /var/lib/apt/lists/* /var/cache/apt/* /var/lib/postgresql/[0-9]* /usr/share/i18n /usr/share/doc \
    /usr/lib/*/libLLVM* /usr/lib/*/libz3* /usr/lib/postgresql/*/lib/llvmjit* /usr/lib/postgresql/*/lib/bitcode
ENV PATH=/pg:$PATH PGDATA=/var/lib/postgresql/data
RUN install -d -o postgres -m 700 $PGDATA
COPY start.sh /
RUN chmod 0644 /start.sh
USER postgres
STOPSIGNAL SIGINT
HEALTHCHECK --interval=1s --retries=60 CMD pg_isready
CMD ["sh", "/start.sh"]

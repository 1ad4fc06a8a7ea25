# redis from Debian's packages, which starts like the official image: as root, through an entrypoint, with its data in /data.
ARG BASE
FROM ${BASE}
RUN apt-get update \
  && apt-get install -y --no-install-recommends redis-server \
  && rm -rf /var/lib/apt/lists/* \
  && install -d -o redis -g redis /data
# COPY keeps the mode of the checkout, which a umask may have restricted.
COPY entrypoint.sh /usr/src/
RUN install -m 0755 /usr/src/entrypoint.sh /usr/local/bin/
VOLUME /data
WORKDIR /data
EXPOSE 6379
ENTRYPOINT ["entrypoint.sh"]
CMD ["redis-server"]

# A bare host whose only package source is a small folder on its own disk. An installation takes the
# same steps as with a mirror, but neither downloads nor decompresses anything.
ARG BASE
FROM ${BASE}
COPY stock.sh /usr/src/
RUN chmod 0644 /usr/src/stock.sh \
  && sh /usr/src/stock.sh

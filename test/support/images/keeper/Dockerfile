# Like a database: it keeps its data in a VOLUME, and saves when it is asked to stop.
ARG BASE
FROM $BASE
ARG VOLUME=/data
RUN mkdir -m 777 /data
VOLUME /data $VOLUME
CMD ["sh", "-c", "trap 'echo saved >>/data/saved; exit' TERM; sleep 9999 & wait"]

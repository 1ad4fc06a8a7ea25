ARG BASE
FROM ${BASE} AS first
ENTRYPOINT ["env"]
HEALTHCHECK --interval=1s CMD ["true"]

FROM first
USER 1

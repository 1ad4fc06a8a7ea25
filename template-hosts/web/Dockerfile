ARG BASE
FROM $BASE
RUN apt-get update && apt-get install -y --no-install-recommends curl gunicorn python3-psycopg2
WORKDIR /app
COPY --chown=nobody:nogroup app.py .
USER nobody
# Without threads, requests wait in the listen queue, and a release loses them.
CMD ["gunicorn", "--bind", "0.0.0.0:8000", "--threads", "8", "app:application"]

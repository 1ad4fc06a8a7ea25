ARG BASE
FROM $BASE
RUN apt-get update && apt-get install -y --no-install-recommends curl gunicorn python3-psycopg2
WORKDIR /app
COPY --chown=nobody app.py .
USER nobody
CMD ["gunicorn", "--bind", "0.0.0.0:8000", "app:application"]

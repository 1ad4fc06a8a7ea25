from contextlib import closing

import psycopg2


def count_visits(is_visit):
    # The variables PGHOST, PGUSER and PGPASSWORD name the database.
    database = psycopg2.connect("connect_timeout=5 tcp_user_timeout=5000")
    with closing(database), database, database.cursor() as cursor:
        cursor.execute("create table if not exists visits (at timestamptz default now())")
        if is_visit:
            cursor.execute("insert into visits default values")
        cursor.execute("select count(*) from visits")
        return cursor.fetchone()[0]


def application(request, start_response):
    # Every `pulumi up` requests the page, because of `expect` in index.ts.
    is_check = request.get("HTTP_USER_AGENT") == "dockernet-check"
    count = count_visits(is_visit=request["PATH_INFO"] == "/" and not is_check)
    start_response("200 OK", [("Content-Type", "text/plain")])
    return [f"Hello! This page has been seen {count} times.\n".encode()]

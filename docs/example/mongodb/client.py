"""Usage: client.py initiate|settle|write|reconfigure PORT...

initiate     forms the replica set
settle       waits until a write has reached all servers
write        writes to each primary, and sometimes asks it to step down
reconfigure  does the same, and also gives votes to members and takes them away
"""
import os
import random
import sys
import threading
import time

from pymongo import MongoClient, WriteConcern
from pymongo.errors import PyMongoError

mode, *ports = sys.argv[1:]
hosts = [f"127.0.0.1:{port}" for port in ports]
servers = [MongoClient(host, directConnection=True, retryWrites=False, timeoutMS=2000) for host in hosts]


def wait_until(condition):
    while True:
        try:
            if condition():
                return
        except PyMongoError as error:
            print(error, file=sys.stderr)
        time.sleep(0.2)


def insert(server, w):
    return server.test.get_collection("items", write_concern=WriteConcern(w=w)).insert_one({})


def is_primary(server):
    return server.admin.command("hello")["isWritablePrimary"]


def reconfigure(server, change):
    config = server.admin.command("replSetGetConfig")["config"]
    config["version"] += 1
    del config["term"]
    change(config)
    return server.admin.command("replSetReconfig", config)


def settle():
    wait_until(lambda: any(is_primary(server) and insert(server, len(servers)) for server in servers))


def initiate():
    wait_until(lambda: all(server.admin.command("ping") for server in servers))
    first = MongoClient(hosts[0], directConnection=True)
    members = [{"_id": number, "host": host} for number, host in enumerate(hosts, 1)]
    # The specs have no initial sync, so it must end before the first election.
    settings = {"electionTimeoutMillis": 600_000, "heartbeatIntervalMillis": 400}
    first.admin.command("replSetInitiate", {"_id": "rs", "members": members, "settings": settings})
    wait_until(lambda: all(server.admin.command("hello")["secondary"] for server in servers))
    wait_until(lambda: first.admin.command("replSetStepUp"))
    settle()
    # A fault lasts at most three seconds, in which a new primary should begin to write.
    timeouts = {"electionTimeoutMillis": 1000, "catchUpTimeoutMillis": 300}
    reconfigure(first, lambda config: config["settings"].update(timeouts))
    wait_until(lambda: all(server.admin.command("hello")["setVersion"] == 2 for server in servers))


def work(host, server):
    choices = random.Random(f"{os.environ['CONFORMANCE_SEED']} {hosts.index(host)}")

    def toggle_vote(config):
        member = choices.choice([member for member in config["members"] if member["host"] != host])
        member["votes"] = member["priority"] = 1 - member["votes"]

    while True:
        time.sleep(0.25)
        try:
            if not is_primary(server):
                continue
            draw = choices.random()
            if draw < 0.05:
                server.admin.command("replSetStepDown", 1, secondaryCatchUpPeriodSecs=1)
            elif draw < 0.25 and mode == "reconfigure":
                reconfigure(server, toggle_vote)
            else:
                # An isolated primary accepts these writes, and must roll them back later.
                insert(server, 1)
                print("written", flush=True)
        except PyMongoError as error:
            print("failed:", error, flush=True)


def abort(failure):
    """Makes a mistake in one thread fail the run."""
    threading.__excepthook__(failure)
    os._exit(1)


if mode == "initiate":
    initiate()
elif mode == "settle":
    settle()
else:
    threading.excepthook = abort
    threads = [threading.Thread(target=work, args=pair) for pair in zip(hosts, servers)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()

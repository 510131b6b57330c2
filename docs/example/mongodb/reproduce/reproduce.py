"""Shows three differences between mongod and its specs. Needs only mongod on the PATH, and pymongo."""
import socket
import subprocess
import tempfile
import time
from contextlib import ExitStack

from pymongo import MongoClient, WriteConcern


def start_server(stack):
    with socket.create_server(("127.0.0.1", 0)) as unused:
        port = unused.getsockname()[1]
    directory = stack.enter_context(tempfile.TemporaryDirectory())
    options = f"--replSet=rs --bind_ip=127.0.0.1 --port={port} --nounixsocket --setParameter=enableTestCommands=1"
    command = ["mongod", f"--dbpath={directory}", *options.split()]
    stack.callback(stack.enter_context(subprocess.Popen(command, stdout=subprocess.DEVNULL)).kill)
    return f"127.0.0.1:{port}"


def wait_until(condition):
    deadline = time.monotonic() + 60
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError
        time.sleep(0.2)


def status(server):
    reply = server.admin.command("replSetGetStatus")
    member = next(member for member in reply["members"] if member.get("self"))
    items = server.test.items.count_documents({})
    return f"{member['stateStr']} in term {reply['term']}, config term {member['configTerm']}, {items} item(s)"


with ExitStack() as stack:
    hosts = [start_server(stack) for _ in range(3)]
    a, b, c = servers = [MongoClient(host, directConnection=True) for host in hosts]
    wait_until(lambda: all(server.admin.command("ping") for server in servers))
    members = [{"_id": number, "host": host} for number, host in enumerate(hosts)]
    settings = {"electionTimeoutMillis": 600_000, "heartbeatIntervalMillis": 400}
    a.admin.command("replSetInitiate", {"_id": "rs", "members": members, "settings": settings})
    wait_until(lambda: all(server.admin.command("hello")["secondary"] for server in servers))
    wait_until(lambda: a.admin.command("replSetStepUp", check=False)["ok"])
    wait_until(lambda: a.admin.command("hello")["isWritablePrimary"])
    a.test.get_collection("items", write_concern=WriteConcern(w=3)).insert_one({})

    # Only a has the second item when b is elected.
    for server in (c, b):
        server.admin.command("configureFailPoint", "stopReplProducer", mode="alwaysOn")
        time.sleep(1)
    a.test.get_collection("items", write_concern=WriteConcern(w=1)).insert_one({})
    b.admin.command("replSetStepUp")
    print("after the election:", status(b))
    b.admin.command("configureFailPoint", "stopReplProducer", mode="off")
    wait_until(lambda: b.admin.command("hello")["isWritablePrimary"])
    print("after catching up:", status(b))

    # Sends the request of a candidate whose config has not yet reached c.
    version = c.admin.command("replSetGetConfig")["config"]["version"]
    last = b.admin.command("replSetGetStatus")["optimes"]["writtenOpTime"]
    request = {"setName": "rs", "dryRun": False, "term": 3, "candidateIndex": 1, "configTerm": 2}
    request.update(configVersion=version + 1, lastWrittenOpTime=last, lastAppliedOpTime=last)
    print("vote for a newer config:", c.admin.command("replSetRequestVotes", **request)["voteGranted"])

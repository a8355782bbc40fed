"""An actor that joins a Troupe cluster over NATS, and labels each pod with the name of its node.

    pip install nats-py
    kubectl apply -f rbac.yaml
    python3 labeller.py nats://127.0.0.1:4222

With a key from `troupe generate nats-users`, install 'nats-py[nkeys]' and set NATS_NKEY=users/labeller.nk.
The line of `troupe cluster token actor`, with `--name labeller`, prints that variable and NATS_CA.
"""

import asyncio
import json
import os
import ssl
import sys

import nats

NAME = "labeller"
LABEL = "example.com/node"
CLUSTER = os.environ.get("CLUSTER", "c")
ACTOR = f"{CLUSTER}.actor.{NAME}"
APISERVER = f"{CLUSTER}.master.apiserver"
# The host sends a heartbeat every 5 seconds, so a longer silence means that it is gone.
SILENCE_SECONDS = 12


class Broken(Exception):
    """The watch cannot go on, and has to start again."""


def encode(message_type, body):
    return json.dumps({"type": message_type, "body": body}).encode()


async def watch_pods(nc):
    """Yields every pod, and then every change, until the watch breaks."""
    inbox = nc.new_inbox()
    subscription = await nc.subscribe(inbox)
    try:
        await nc.publish(f"{ACTOR}.open.{APISERVER}", encode("object.watch", {"resource": "pods"}), reply=inbox)
        place = 0
        while True:
            received = await subscription.next_msg(timeout=SILENCE_SECONDS)
            if not received.data:  # NATS itself replies that nobody is subscribed.
                raise Broken("no host is running")
            message = json.loads(received.data)
            if message["type"] in ("stream.broken", "message.refused"):
                raise Broken(message["body"].get("reason") or message["body"])
            place += 1
            if message["place"] != place:
                raise Broken("a message was lost")
            if message["type"] == "object.changed":
                event = message["body"]
                if event["type"] == "ERROR":
                    raise Broken(event["object"]["message"])
                if event["type"] in ("ADDED", "MODIFIED"):
                    yield event["object"]
    finally:
        await subscription.unsubscribe()


async def label(nc, pod):
    """Sets the label on a pod that has a node and does not have the right label yet."""
    metadata, node = pod["metadata"], pod["spec"].get("nodeName")
    if node is None or metadata.get("labels", {}).get(LABEL) == node:
        return
    patch = {
        "resource": "pods",
        "namespace": metadata["namespace"],
        "name": metadata["name"],
        "patchType": "merge",
        # With the resourceVersion, a patch that is based on an outdated pod fails with a conflict.
        "patch": {"metadata": {"resourceVersion": metadata["resourceVersion"], "labels": {LABEL: node}}},
    }
    received = await nc.request(f"{ACTOR}.request.{APISERVER}", encode("object.patch", patch), timeout=35)
    reply = json.loads(received.data)
    if reply["type"] == "request.succeeded":
        print(f"labelled {metadata['namespace']}/{metadata['name']} with {node}", flush=True)
    # A pod that has changed comes again through the watch, and a deleted one needs no label.
    elif reply["body"].get("status", {}).get("code") not in (404, 409):
        raise Broken(reply["body"].get("status", {}).get("message") or reply["body"])


async def main(url):
    ca = os.environ.get("NATS_CA")
    nc = await nats.connect(
        url,
        inbox_prefix=f"_INBOX.{NAME}",
        tls=ssl.create_default_context(cafile=ca) if ca else None,
        nkeys_seed=os.environ.get("NATS_NKEY"),
        max_reconnect_attempts=-1,
    )
    while True:
        pods = watch_pods(nc)
        try:
            async for pod in pods:
                await label(nc, pod)
        except (Broken, nats.errors.Error) as error:
            print(f"the watch broke ({error}); starting again", flush=True)
        await pods.aclose()
        await asyncio.sleep(1)


if __name__ == "__main__":
    try:
        asyncio.run(main(sys.argv[1] if len(sys.argv) > 1 else "nats://127.0.0.1:4222"))
    except KeyboardInterrupt:
        pass

"""Signing in to a node, by the requests that a browser sends."""
import itertools
import json

from https import JSON, ask, connect
from lab import wait_for
from openapi import check

BLOCK = "/v1/blocks/address/192.168.77.181"
sources = (f"127.0.{2 + n // 250}.{1 + n % 250}" for n in itertools.count())  # each has its own count of wrong guesses


def code_of(node, *words):
    return json.loads(node.ctl("dashboard", "--json", *words))["url"].partition("#enter?code=")[2]


def offer_of(node, source="127.0.0.1", headers=JSON, **secret):
    return ask(node, "POST", "/v1/session", body=json.dumps(secret), source=source, headers=headers)


def session(node, **secret):
    """The headers of a browser that has signed in."""
    status, headers, text = offer_of(node, **secret)
    assert status == 200, text
    return {**JSON, "Cookie": headers["Set-Cookie"].split(";")[0], "Origin": f"https://{node.address}"}


def status_of(node, headers, method="GET", path="/v1/access"):
    return ask(node, method, path, headers=headers)[0]


def follow(node, headers):
    connection = connect(node)
    connection.request("GET", "/v1/events?follow=yes", headers=headers)
    answer = connection.getresponse()
    assert answer.status == 200
    return answer


class Visitor:
    """A browser with its own address. `status` and `said` are those of the last response."""

    def __init__(self, node):
        self.node, self.source, self.headers = node, next(sources), dict(JSON)

    def post(self, path, body=None):
        self.status, headers, text = ask(self.node, "POST", path, body=body and json.dumps(body), source=self.source,
                                         headers=self.headers)
        check("POST", path, self.status, headers, text)
        self.said, self.cookie = json.loads(text), headers["Set-Cookie"]
        if self.cookie:
            self.headers["Cookie"] = self.cookie.split(";")[0]
        return self

    def start(self):
        return self.post("/v1/sign-in:start")

    def finish(self, response):
        return self.post("/v1/sign-in:finish", response)

    def sign_in(self, provider, **changes):
        return self.finish({**provider.authorize(self.said["url"]), **changes}) if self.start().status == 200 else self

    def is_refused(self, status, words):
        assert (self.status, self.cookie) == (status, None) and words in self.said["detail"], self.said
        assert status_of(self.node, self.headers) == 401
        assert wait_for(lambda: f"event=sign-in-refused from={self.source} " in self.node.log_text())

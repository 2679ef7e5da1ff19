"""Parsers that misbehave, for the tests of `shared.isolation`. A subprocess imports this module, so keep it small."""

import os
import resource
import time


def chatty(data):
    print("a warning")
    return data.upper()


def raising(data):
    raise ValueError("not a workbook")


def crashing(data):
    os.abort()


def endless(data):
    """Loop forever, as if ``data`` seconds of the CPU limit had already been used."""
    soft, hard = resource.getrlimit(resource.RLIMIT_CPU)
    resource.setrlimit(resource.RLIMIT_CPU, (soft - int(data), hard - int(data)))
    while True:
        pass


def starved(data):
    time.sleep(600)


def greedy(data):
    return len(bytes(2**30))


def environment(data):
    return dict(os.environ)  # noqa: TID251 - the test is about the environment

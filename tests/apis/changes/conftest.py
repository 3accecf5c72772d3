"""Most tests share one node with every API, and work in scopes of their own."""

import functools

import pytest

from apis.apollo.shared import SETTINGS as APOLLO
from apis.changes.reviewing import Team, reviewed_node
from apis.changes.support import Namespace
from apis.conflux.shared import settings as conflux_settings
from apis.cross_api.full_node import full_node
from harness.support.api_nodes import RUNNING, Node
from harness.support.consul_api import Api, ConsulPorts


@functools.cache
def shared_node() -> tuple[Node, ConsulPorts]:
    return RUNNING.enter_context(full_node({
        **conflux_settings(), **APOLLO, "config.capacity.limit-check": "true"}))


@pytest.fixture
def full() -> Node:
    return shared_node()[0]


@pytest.fixture
def consul() -> Api:
    return shared_node()[1].api


@pytest.fixture
def team() -> Team:
    """On a second node, which has accounts."""
    return reviewed_node()[2]


@pytest.fixture
def space(full: Node) -> Namespace:
    made = Namespace(full.server)
    made.create()
    return made

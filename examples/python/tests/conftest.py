"""The tests need a cluster without authentication, at VEARCHCTL_URL or on port 9001."""

import os
import uuid

import pytest

from vearchctl_stores import Space


@pytest.fixture
def space():
    space = Space("stores", f"s{uuid.uuid4().hex}", os.environ.get("VEARCHCTL_URL", "http://localhost:9001"))
    yield space
    space.drop()

"""Finds transactions that a ZooKeeper server has kept although they were never committed."""

import struct
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

FILE_HEADER_SIZE = 16
RECORD_HEADER = struct.Struct(">qi")  # a checksum, and the size of the transaction
TRANSACTION_HEADER = struct.Struct(">qiq")  # a session, a request number and the zxid
EPOCH_SHIFT = 32


def zxids_in(log: bytes) -> Iterator[int]:
    position = FILE_HEADER_SIZE
    while position + RECORD_HEADER.size + TRANSACTION_HEADER.size <= len(log):
        size = RECORD_HEADER.unpack_from(log, position)[1]
        if size <= 0:  # the rest is preallocated
            return
        position += RECORD_HEADER.size
        yield TRANSACTION_HEADER.unpack_from(log, position)[2]
        position += size + 1  # a byte marks the end


def has_uncommitted_transaction(run: Path) -> bool:
    """Whether a server went on to a later epoch with a transaction that no other has logged."""
    servers = [
        {zxid for file in folder.glob("log.*") for zxid in zxids_in(file.read_bytes())}
        for folder in run.glob("nodes/*/data/version-2")
    ]
    copies = Counter(zxid for zxids in servers for zxid in zxids)
    last_epochs = [max(zxids, default=0) >> EPOCH_SHIFT for zxids in servers]
    return len(servers) > 1 and any(
        copies[zxid] == 1 and zxid >> EPOCH_SHIFT < last_epoch
        for zxids, last_epoch in zip(servers, last_epochs)
        for zxid in zxids
    )

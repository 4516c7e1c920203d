"""Keeps a connection to the API, and dies of an exception as soon as that closes."""
import socket

connection = socket.create_connection(("api", 8080))
if not connection.recv(1):
    raise ConnectionError("the API has gone")

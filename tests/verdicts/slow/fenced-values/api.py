"""A stateless API in front of node.py."""
import http.client
import json
import sys

from json_http import serve


def route(method, path, body):
    connection = http.client.HTTPConnection(sys.argv[1], 8080, timeout=0.7)
    try:
        connection.request(method, path, json.dumps(body))
        response = connection.getresponse()
        return response.status, response.read()
    finally:
        connection.close()


serve(route)

"""Prints the rows that the coordinator of the demo answers to a statement."""
import json
import sys
import urllib.request

url, body = "http://sales-coordinators-default:8080/v1/statement", sys.argv[1].encode()
while url:
    page = json.load(urllib.request.urlopen(urllib.request.Request(url, body, {"X-Trino-User": "demo"}), timeout=60))
    if "error" in page:
        sys.exit(page["error"]["message"])
    for row in page.get("data", []):
        print(*row)
    url, body = page.get("nextUri"), None

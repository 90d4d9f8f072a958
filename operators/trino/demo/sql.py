"""Prints the rows that the coordinator of the demo answers to a statement. A second argument is an ID token."""
import json
import sys
import urllib.request

port, headers = 8080, {"X-Trino-User": "demo"}
if len(sys.argv) > 2:
    port, headers["Authorization"] = 4180, "Bearer " + sys.argv[2]
url, body = f"http://sales-coordinators-default:{port}/v1/statement", sys.argv[1].encode()
while url:
    page = json.load(urllib.request.urlopen(urllib.request.Request(url, body, headers), timeout=60))
    if "error" in page:
        sys.exit(page["error"]["message"])
    for row in page.get("data", []):
        print(*row)
    url, body = page.get("nextUri"), None

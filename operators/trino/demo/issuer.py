"""An OpenID Connect issuer for the demo alone: /token/EMAIL gives anybody an ID token."""
import base64
import http.server
import json
import subprocess
import time

URL, KEY = "http://issuer:8000/", "/tmp/key.pem"


def openssl(*args, text=""):
    return subprocess.check_output(["openssl", *args], input=text.encode())


def encode(raw):
    return base64.urlsafe_b64encode(raw).decode().rstrip("=")


def answer(path):
    if path.startswith("/token/"):
        claims = {"iss": URL, "aud": "trino", "sub": "demo", "email": path.removeprefix("/token/"), "exp": int(time.time()) + 3600}
        text = encode(b'{"alg":"RS256"}') + "." + encode(json.dumps(claims).encode())
        return text + "." + encode(openssl("dgst", "-sha256", "-sign", KEY, text=text))
    if path == "/keys":
        modulus = openssl("rsa", "-in", KEY, "-noout", "-modulus").decode().removeprefix("Modulus=")
        return json.dumps({"keys": [{"kty": "RSA", "e": "AQAB", "n": encode(bytes.fromhex(modulus))}]})
    return json.dumps({"issuer": URL, "jwks_uri": URL + "keys"})


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(answer(self.path).encode())


openssl("genrsa", "-out", KEY, "2048")
http.server.ThreadingHTTPServer(("", 8000), Handler).serve_forever()

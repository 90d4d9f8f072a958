"""Tells clients that have a certificate the address in the listener volume."""
import http.server
import ssl


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        address = open("/kubedoop/listener/own/default-address/address", "rb").read()
        self.send_response(200)
        self.send_header("Content-Length", len(address))
        self.end_headers()
        self.wfile.write(address)


context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile="/kubedoop/mount/tls/ca.crt")
context.load_cert_chain("/kubedoop/mount/tls/tls.crt", "/kubedoop/mount/tls/tls.key")
context.verify_mode = ssl.CERT_REQUIRED
server = http.server.HTTPServer(("", 8443), Handler)
server.socket = context.wrap_socket(server.socket, server_side=True)
server.serve_forever()

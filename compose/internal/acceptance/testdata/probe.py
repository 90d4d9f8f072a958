"""Runs in a pod: listens on the ports in its arguments, and takes orders on port 7000.

POST /rules loads a ruleset into the pod's network namespace.
POST /dial takes lines "address port" and answers with those that connect.
"""
import http.server
import socket
import socketserver
import subprocess
import sys
import threading


class Echo(socketserver.DatagramRequestHandler):
    def handle(self):
        self.wfile.write(b"!")


def connects(line):
    address, port = line.split()
    number, _, udp = port.partition("/")
    with socket.socket(type=socket.SOCK_DGRAM if udp else socket.SOCK_STREAM) as s:
        s.settimeout(10)
        try:
            s.connect((address, int(number)))
            return not udp or s.send(b"?") and s.recv(1)
        except OSError:
            return False


class Control(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        if self.path == "/rules":
            answer = subprocess.run(["/usr/sbin/nft", "-f", "-"], input=body, capture_output=True).stderr
        else:
            answer = "".join(filter(connects, body.decode().splitlines(True))).encode()
        self.send_response(200)
        self.end_headers()
        self.wfile.write(answer)


listeners = []
for port in sys.argv[1:]:
    number, _, udp = port.partition("/")
    if udp:
        threading.Thread(target=socketserver.UDPServer(("", int(number)), Echo).serve_forever).start()
    else:
        listeners.append(socket.create_server(("", int(number)), backlog=128))
socketserver.TCPServer(("", 7000), Control).serve_forever()

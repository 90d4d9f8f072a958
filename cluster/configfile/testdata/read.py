"""Reads lines of "format base64" and prints each one's document as JSON."""
import base64
import configparser
import json
import sys
import tomllib
from xml.etree import ElementTree

import yaml


def read_ini(text):
    parser = configparser.RawConfigParser()
    parser.optionxform = str
    parser.read_string(text)
    return {name: dict(parser[name]) for name in parser.sections()}


def read_xml(text):
    return {p.findtext("name"): p.findtext("value") for p in ElementTree.fromstring(text)}


readers = {"ini": read_ini, "json": json.loads, "toml": tomllib.loads, "xml": read_xml, "yaml": yaml.safe_load}
for line in sys.stdin:
    name, encoded = line.split(" ")
    print(json.dumps(readers[name](base64.b64decode(encoded).decode())))

"""Does what Log.java does."""
import logging.config
import runpy
import sys

logging.config.dictConfig(runpy.run_path("log_config.py")["LOGGING"])
for name in sys.stdin.read().split("\n"):
    for level in sys.argv[1].split(",") * (100 if name == "flood" else 1):
        logging.getLogger(name).log(getattr(logging, level), "event:%s:%s%s", name, level, ' "q" \\ <&> ]]> é\nsecond line')

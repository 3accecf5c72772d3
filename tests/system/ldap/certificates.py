"""A CA and what it signs, in files: NAME.pem and beside it NAME.key."""

import subprocess
from functools import partial
from pathlib import Path

from harness.support.commands import run

_openssl = partial(run, "openssl")


class Authority:
    def __init__(self, folder: Path, name: str) -> None:
        self._folder = folder
        self.file = folder / f"{name}.pem"
        # Python rejects a CA that does not state its key usage.
        _openssl("req", "-x509", *self._new(name), "-addext", "keyUsage=critical,keyCertSign",
                 "-days", 2, "-out", self.file)

    def signs(self, name: str, alternative_name: str, days: int = 2) -> Path:
        """Days below zero: it is expired."""
        request, out = self._folder / f"{name}.csr", self._folder / f"{name}.pem"
        _openssl("req", *self._new(name), "-addext", f"subjectAltName={alternative_name}",
                 "-out", request)
        validity: list[object] = ["-days", days]
        # OpenSSL 3.4 has replaced negative days with these options.
        if days < 0 and "-not_after" in subprocess.getoutput("openssl x509 -help"):
            validity = ["-not_before", "20200101000000Z", "-not_after", "20200102000000Z"]
        _openssl("x509", "-req", "-in", request, "-CA", self.file,
                 "-CAkey", self.file.with_suffix(".key"), "-CAcreateserial",
                 "-copy_extensions", "copy", *validity, "-out", out)
        return out

    def _new(self, name: str) -> list[object]:
        return ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                "-subj", f"/CN={name}", "-keyout", self._folder / f"{name}.key"]

"""ZIP archives and forms with files, as other programs make them."""

import io
import zipfile
from collections.abc import Mapping

BOUNDARY = "between-the-parts-7f3a9c"
MULTIPART = f"multipart/form-data; boundary={BOUNDARY}"


class _Pipe(io.BytesIO):
    """Who cannot go back writes sizes behind the data, as Java and macOS do."""

    def seek(self, *_: int) -> int:
        raise OSError("a pipe")


def zipped(files: Mapping[str, str | bytes], code_page: str = "", streamed: bool = False,
           method: int = zipfile.ZIP_DEFLATED) -> bytes:
    """With `code_page` the names are in that one, and nothing says so."""
    utf8_flag = 1 << 11

    class Unmarked(zipfile.ZipInfo):
        def _encodeFilenameFlags(self) -> tuple[bytes, int]:  # noqa: N802
            return self.filename.encode(code_page), self.flag_bits & ~utf8_flag

    out = _Pipe() if streamed else io.BytesIO()
    with zipfile.ZipFile(out, "w") as archive:
        for name, content in files.items():
            archive.writestr((Unmarked if code_page else zipfile.ZipInfo)(name), content, method)
    return out.getvalue()


def unzipped(data: bytes) -> dict[str, str]:
    assert data.startswith(b"PK"), data[:300]
    with zipfile.ZipFile(io.BytesIO(data)) as archive:
        return {name: archive.read(name).decode() for name in archive.namelist()}


def multipart(parts: Mapping[str, str | bytes]) -> bytes:
    """Bytes are files."""
    body = b""
    for name, value in parts.items():
        head = f'--{BOUNDARY}\r\nContent-Disposition: form-data; name="{name}"'
        if isinstance(value, bytes):
            body += f'{head}; filename="configs.zip"\r\n\r\n'.encode() + value + b"\r\n"
        else:
            body += f"{head}\r\n\r\n{value}\r\n".encode()
    return body + f"--{BOUNDARY}--\r\n".encode()

"""moto on the loopback interface, as an AWS KMS that verifies signatures and permissions."""

import base64
import contextlib
import dataclasses
import json
import os
import subprocess
from collections.abc import Iterator
from typing import Any
from xml.etree import ElementTree

from harness.support.api_nodes import MAX_WAIT_S
from harness.support.commands import spawned
from harness.support.http_client import Response, fetch
from harness.support.server import ROOT, free_port, is_listening, wait_until

REGION = "eu-west-1"


@dataclasses.dataclass(frozen=True)
class Credentials:
    key_id: str
    secret: str
    token: str = ""

    def profile(self, name: str = "default") -> str:
        return (f"[{name}]\naws_access_key_id = {self.key_id}\n"
                f"aws_secret_access_key = {self.secret}\naws_session_token = {self.token}\n")

    def variables(self) -> dict[str, str]:
        return {"AWS_ACCESS_KEY_ID": self.key_id, "AWS_SECRET_ACCESS_KEY": self.secret,
                "AWS_SESSION_TOKEN": self.token}


def _policy(**statement: object) -> str:
    return json.dumps({"Version": "2012-10-17", "Statement": [{"Effect": "Allow", **statement}]})


# What the manual asks for, and no more.
KMS_POLICY = _policy(Action=["kms:Encrypt", "kms:Decrypt"], Resource="*")


@dataclasses.dataclass(frozen=True)
class Moto:
    url: str

    @property
    def settings(self) -> dict[str, object]:
        return {"kms.aws.url": self.url, "kms.aws.region": REGION}

    def _administer(self, service: str, headers: dict[str, str], **content: Any) -> Response:
        """moto skips the checks of exactly one call. No node may call it meanwhile."""
        fetch("POST", f"{self.url}/moto-api/reset-auth", b"1",
              headers={"Content-Type": "text/plain"}).ok()
        scope = f"Credential=admin/20270101/{REGION}/{service}/aws4_request"
        return fetch("POST", f"{self.url}/", **content, headers={
            "Authorization": f"AWS4-HMAC-SHA256 {scope}, SignedHeaders=host, Signature=0",
            **headers}).ok()

    def kms(self, operation: str, **fields: object) -> Any:
        response = self._administer("kms", {"X-Amz-Target": f"TrentService.{operation}",
                                            "Content-Type": "application/x-amz-json-1.1"},
                                    body=json.dumps(fields).encode())
        return json.loads(response.text or "null")

    def _query(self, service: str, action: str, **fields: str) -> dict[str, str]:
        response = self._administer(service, {}, form={"Action": action, **fields})
        return {element.tag.rpartition("}")[2]: element.text or ""
                for element in ElementTree.fromstring(response.text).iter()}

    def create_key(self, alias: str = "") -> str:
        """Returns its ARN."""
        arn = self.kms("CreateKey")["KeyMetadata"]["Arn"]
        if alias:
            self.kms("CreateAlias", AliasName=f"alias/{alias}", TargetKeyId=arn)
        return arn

    def wrap(self, key_id: str, key: bytes, purpose: str = "storage") -> str:
        """Returns what follows the name in a line of the key file."""
        return "aws-kms:" + self.kms(
            "Encrypt", KeyId=key_id, Plaintext=base64.b64encode(key).decode(),
            EncryptionContext={"muster": purpose})["CiphertextBlob"]

    def create_user(self) -> Credentials:
        name = os.urandom(8).hex()
        self._query("iam", "CreateUser", UserName=name)
        self._query("iam", "PutUserPolicy", UserName=name, PolicyName="kms",
                    PolicyDocument=KMS_POLICY)
        key = self._query("iam", "CreateAccessKey", UserName=name)
        return Credentials(key["AccessKeyId"], key["SecretAccessKey"])

    def create_session(self) -> Credentials:
        name = os.urandom(8).hex()
        role = self._query("iam", "CreateRole", RoleName=name, AssumeRolePolicyDocument=_policy(
            Action="sts:AssumeRole", Principal={"AWS": "*"}))
        self._query("iam", "PutRolePolicy", RoleName=name, PolicyName="kms",
                    PolicyDocument=KMS_POLICY)
        key = self._query("sts", "AssumeRole", RoleArn=role["Arn"], RoleSessionName="muster")
        return Credentials(key["AccessKeyId"], key["SecretAccessKey"], key["SessionToken"])


@contextlib.contextmanager
def running() -> Iterator[Moto]:
    port = free_port()
    # moto uses boto, which must find neither the user's credentials nor a metadata service.
    environment = {"INITIAL_NO_AUTH_ACTION_COUNT": "0", "AWS_EC2_METADATA_DISABLED": "true",
                   "AWS_SHARED_CREDENTIALS_FILE": os.devnull, "AWS_CONFIG_FILE": os.devnull}
    with spawned([ROOT / "build/moto-venv/bin/python", "-P", "-m", "moto.server",
                  "--host", "127.0.0.1", "--port", str(port)],
                 env=environment, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
        wait_until(lambda: is_listening(port) or process.poll() is not None, MAX_WAIT_S,
                   "moto listens")
        assert process.poll() is None, "moto has ended"
        yield Moto(f"http://127.0.0.1:{port}")

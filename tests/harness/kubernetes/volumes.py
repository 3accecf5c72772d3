"""The volumes and variables of a pod, from the objects in the API server."""

import base64
import os
import re
from pathlib import Path

from harness.kubernetes.api import Api, Object, path_of


def read_data(api: Api, resource: str, namespace: str, name: str) -> dict[str, str]:
    """The contents of one of the `secrets` or `configmaps`."""
    data = api.get(path_of(resource, namespace, name)).get("data", {})
    if resource == "secrets":
        return {key: base64.b64decode(value).decode() for key, value in data.items()}
    return data


def field_of(pod: Object, path: str) -> str:
    if key := re.fullmatch(r"metadata\.(annotations|labels)\['(.+)'\]", path):
        return pod["metadata"][key[1]][key[2]]
    if path == "status.podIPs":
        return ",".join(each["ip"] for each in pod["status"]["podIPs"])
    section, name = path.split(".")
    return pod[section][name]


def expand(text: str, variables: dict[str, str]) -> str:
    """Replaces $(NAME) and $$ as Kubernetes does."""
    return re.sub(r"\$\$|\$\(([^)]*)\)",
                  lambda found: "$" if found[0] == "$$" else variables.get(found[1], found[0]),
                  text)


def environment_of(api: Api, pod: Object, container: Object) -> dict[str, str]:
    variables: dict[str, str] = {}
    for entry in container.get("env", []):
        match entry.get("valueFrom"):
            case None:
                value = expand(entry.get("value", ""), variables)
            case {"fieldRef": {"fieldPath": path}}:
                value = field_of(pod, path)
            case {"secretKeyRef": {"name": name, "key": key}}:
                value = read_data(api, "secrets", pod["metadata"]["namespace"], name)[key]
            case {"configMapKeyRef": {"name": name, "key": key}}:
                value = read_data(api, "configmaps", pod["metadata"]["namespace"], name)[key]
            case other:
                raise NotImplementedError(f"valueFrom: {other}")
        variables[entry["name"]] = value
    return variables


def _files_of(api: Api, pod: Object, source: Object) -> dict[str, str]:
    """The files of a volume, or of one source of a projected volume, by their relative paths."""
    namespace = pod["metadata"]["namespace"]
    match source:
        case {"projected": {"sources": sources}}:
            return {path: text for each in sources
                    for path, text in _files_of(api, pod, each).items()}
        case {"serviceAccountToken": token}:
            account = path_of("serviceaccounts", namespace, pod["spec"]["serviceAccountName"])
            owner = {"kind": "Pod", "name": pod["metadata"]["name"], "uid": pod["metadata"]["uid"]}
            issued = api.call("POST", f"{account}/token", {"spec": {
                "expirationSeconds": token["expirationSeconds"], "boundObjectRef": owner}})
            return {token["path"]: issued["status"]["token"]}
        case {"downwardAPI": {"items": items}}:
            return {item["path"]: field_of(pod, item["fieldRef"]["fieldPath"]) for item in items}
        case {"configMap": about}:
            data = read_data(api, "configmaps", namespace, about["name"])
        case {"secret": about}:
            data = read_data(api, "secrets", namespace, about.get("secretName") or about["name"])
        case _:
            raise NotImplementedError(f"volume: {source}")
    return {item["path"]: data[item["key"]] for item in about.get("items", [])} or data


def _write_files(folder: Path, files: dict[str, str], mode: int, group: int) -> None:
    """In the kubelet's layout: the visible names are links into a hidden folder."""
    hidden = folder / "..2000_01_01_00_00_00.1"
    hidden.mkdir()
    (folder / "..data").symlink_to(hidden.name)
    for path, text in files.items():
        (hidden / path).parent.mkdir(parents=True, exist_ok=True)
        (hidden / path).write_text(text)
        (hidden / path).chmod(mode | (0o040 if group else 0))
        os.chown(hidden / path, 0, group)
    for entry in hidden.iterdir():
        (folder / entry.name).symlink_to(f"..data/{entry.name}")


class Volumes:
    """Provides the folders that pods mount. That of a claim lasts as long as the claim."""

    def __init__(self, api: Api, folder: Path) -> None:
        self._api, self._folder = api, folder

    def claim_folder(self, namespace: str, name: str) -> Path | None:
        """None if the claim is missing or being deleted."""
        claim = self._api.find(path_of("persistentvolumeclaims", namespace, name))
        if not claim or "deletionTimestamp" in claim["metadata"]:
            return None
        return self._folder / claim["metadata"]["uid"]

    def can_schedule(self, pod: Object) -> bool:
        return all(self.claim_folder(pod["metadata"]["namespace"], claim["claimName"])
                   for volume in pod["spec"].get("volumes", [])
                   if (claim := volume.get("persistentVolumeClaim")))

    def prepare(self, pod: Object, volume: Object) -> tuple[Path, bool]:
        """The volume's folder, and whether it is always read-only."""
        group = pod["spec"].get("securityContext", {}).get("fsGroup", 0)
        if claim := volume.get("persistentVolumeClaim"):
            return self._bind(pod["metadata"]["namespace"], claim["claimName"], group), False
        folder = self._folder / pod["metadata"]["uid"] / volume["name"]
        folder.mkdir(parents=True)
        if "emptyDir" in volume:
            folder.chmod(0o777)
            return folder, False
        about = next(value for key, value in volume.items() if key != "name")
        _write_files(folder, _files_of(self._api, pod, volume), about["defaultMode"], group)
        return folder, True

    def renew_token(self, pod: Object) -> None:
        """Replaces the service account's token, as the kubelet does before it expires."""
        for volume in pod["spec"]["volumes"]:
            if volume["name"].startswith("kube-api-access-"):
                folder = self._folder / pod["metadata"]["uid"] / volume["name"] / "..data"
                (folder / "draft").write_text(_files_of(self._api, pod, volume)["token"])
                (folder / "draft").replace(folder / "token")

    def _bind(self, namespace: str, name: str, group: int) -> Path:
        """Like a storage class that waits for the first consumer, and formats with ext4."""
        folder = self.claim_folder(namespace, name)
        assert folder, f"the claim {name} was deleted"
        if not folder.exists():
            (folder / "lost+found").mkdir(parents=True, exist_ok=True, mode=0o700)
            self._api.call("PATCH", path_of("persistentvolumeclaims", namespace, name) + "/status",
                           {"status": {"phase": "Bound"}})
        if group:
            os.chown(folder, 0, group)
            folder.chmod(0o2775)
        return folder

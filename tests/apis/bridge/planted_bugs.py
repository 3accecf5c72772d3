"""Plants bugs in the bridge's copying. The bridge believes in its copies, but `verify` must not.

All bugs go into one server, and each concerns another service or entry.
"""

import shlex
from collections.abc import Iterator
from pathlib import Path

import pytest

from apis.bridge.support import BRIDGING, STRICT, Bridge, eventually, logged_in, nacos_at
from apis.bridge.test_consul import consul_and_muster, register
from harness.support.commands import run

ROOT = Path(__file__).parents[3]
RELEASE = ROOT / "build/release"
RULES = "protocols/apis/bridge/rules"
BUGS = [
    ("nacos_format.cpp", "out.cluster = cluster;", 'out.cluster = "DEFAULT";'),
    ("nacos_format.cpp", "std::min(weight, 10'000.0)", "1"),
    ("nacos_format.cpp", 'out.healthy = health.text() == "true";', "out.healthy = true;"),
    ("nacos_format.cpp", "metadata.emplace_back(entry.name, entry.value.text());",
     "metadata.emplace_back(entry.name, entry.value.text().substr(0, 30));"),
    ("instances.cpp", "if (is_copy(listed))", "if (is_copy(listed) || listed.port == 7)"),
    ("entries.cpp", "if (source == base && target == base)",
     'if ((source == base && target == base) || key.ends_with("skipped"))'),
    ("consul_format.cpp", "record.add_tags(std::string(tag.text()));", ";"),
    ("consul_format.cpp", "into.set_flags(*flags);", "into.set_flags(0);"),
    ("catalog_form.cpp", "entries.emplace_back(id_key, service.id());",
     'entries.emplace_back(id_key, service.id().substr(0, 8));'),
]


def command_for(target: str) -> str:
    return run("ninja", "-C", RELEASE, "-t", "commands", "-s", target).strip()


@pytest.fixture(scope="module", autouse=True)
def faulty_server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[None]:
    folder = tmp_path_factory.mktemp("bugs")
    (folder / RULES).mkdir(parents=True)
    for name, correct, faulty in BUGS:
        copy = folder / RULES / name
        text = (copy if copy.exists() else ROOT / RULES / name).read_text()
        assert text.count(correct) == 1, (name, correct)
        copy.write_text(text.replace(correct, faulty))
    batch = folder / "rules.cpp"
    batch.write_text("".join(f'#include "{RULES}/{source.name}"\n'
                             for source in sorted((ROOT / RULES).glob("*.cpp"))))
    link = shlex.split(command_for("musterd").removeprefix(": && ").partition(" && ")[0])
    run(link[0], "-std=c++23", "-w", f"-I{ROOT}", f"-I{RELEASE}/proto", "-fPIC", "-c", batch,
        "-o", folder / "rules.o", timeout_s=600)
    link[link.index("-o") + 1] = str(folder / "musterd")
    # The first definition wins.
    run(link[0], folder / "rules.o", "-Wl,--allow-multiple-definition",
        *(word for word in link[1:] if "--dependency-file" not in word), cwd=RELEASE, timeout_s=600)
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("MUSTERD", str(folder / "musterd"))
        yield


def test_bugs_in_copies_from_nacos() -> None:
    with logged_in(STRICT) as (_, old), logged_in(BRIDGING) as (_, new):
        old.register("sound", 1)
        old.register("cluster", 1, clusterName="east")
        old.register("weight", 1, weight=2)
        old.register("health", 1)
        old.register("health", 2, healthy="false")
        old.register("metadata", 1, {"long": "x" * 40})
        old.register("filter", 7)
        for name in ("sound", "skipped"):
            old.publish(name, "1").ok()
        bridge = Bridge(new)
        bridge.add(nacos_at(old.address))
        bridge.wait_for(problems=[])
        eventually(lambda: sorted(bridge.differences()), [
            "public/DEFAULT_GROUP/cluster: the clusters of 127.0.0.1:1 differ",
            "public/DEFAULT_GROUP/filter: only the old system's clients use 127.0.0.1:7",
            "public/DEFAULT_GROUP/health: only Muster's clients use 127.0.0.1:2, which is "
            "unhealthy; check the service's protection threshold",
            "public/DEFAULT_GROUP/metadata: the metadata of 127.0.0.1:1 differs",
            "public/DEFAULT_GROUP/weight: the weights of 127.0.0.1:1 differ",
            "public/G/skipped: it exists only in the old system"])
        assert "G/skipped" in bridge.call("POST", "/cutover").json["message"]


def test_bugs_in_copies_from_consul() -> None:
    with consul_and_muster() as sides:
        register(sides.old, 1, Name="sound")
        register(sides.old, 2, Name="tags", Tags=["a"])
        register(sides.old, 3, Name="id", ID="a-long-service-id")
        for key in ("sound", "skipped", "flags?flags=7"):
            sides.old.put(f"/v1/kv/{key}", "1")
        sides.bridge.add(sides.settings)
        eventually(lambda: sorted(sides.bridge.differences()), [
            "flags: its content differs",
            "public/DEFAULT_GROUP/id: the IDs of 127.0.0.1:3 differ",
            "public/DEFAULT_GROUP/tags: the tags of 127.0.0.1:2 differ",
            "skipped: it exists only in the old system"])

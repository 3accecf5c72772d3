"""The page with the commands for a backup."""

import tempfile
from pathlib import Path

from playwright.sync_api import expect

from apis.console.cluster import PASSWORD
from apis.console.desk import Desk
from apis.console.variants import with_accounts


@with_accounts
def test_the_commands_back_up_and_restore(desk: Desk) -> None:
    desk.open("backup")
    commands = desk.main.locator("pre")
    expect(commands).to_have_count(4)
    expect(desk.main).to_contain_text("CONSUL_HTTP_TOKEN")
    desk.inspect()
    login, *others = commands.all_text_contents()
    with tempfile.TemporaryDirectory() as folder:
        # The saved login must be enough, and the restore must stay in this folder.
        script = " && ".join([f"{login} <<< {PASSWORD}", *others])
        assert script.endswith(" --data /var/lib/muster"), script
        desk.run(script.removesuffix("/var/lib/muster") + "restored", {"MUSTER_TOKEN": ""},
                 Path(folder))
        assert len(list(Path(folder).glob("muster-*.archive"))) == 1
        assert any((Path(folder) / "restored").iterdir())

"""The database of a Nacos that was upgraded."""

from harness.support.assertions import same
from harness.support.server import Server
from system.database.nodes import NACOS, read

# Nacos 3 after an upgrade from 2.x. Each data ID says what happened to the config.
UPGRADED = NACOS + """
ALTER TABLE his_config_info ADD publish_type varchar(50), ADD gray_name varchar(50),
  ADD ext_info text;
CREATE TABLE config_info_gray (id serial PRIMARY KEY, data_id varchar(255), group_id varchar(128),
  tenant_id varchar(128), content text, gray_name varchar(128), gray_rule text,
  gmt_create timestamp NULL, gmt_modified timestamp NULL);
INSERT INTO config_info (id, data_id, group_id, tenant_id, content, src_user, gmt_modified) VALUES
  (11, 'deleted', 'G', '', 'old', NULL, '2024-01-01'),
  (12, 'deleted-long-ago', 'G', '', 'old', 'nacos_namespace_migrate', '2024-01-01'),
  (13, 'published-again', 'G', '', 'live', NULL, '2024-02-01'),
  (14, 'inserted-by-sql', 'G', '', 'live', NULL, '2024-03-01'),
  (15, 'copied', 'G', '', 'live', 'nacos_namespace_migrate', '2024-01-02'),
  (16, 'copied', 'G', 'public', 'older', NULL, '2024-01-01');
INSERT INTO config_info_tag VALUES ('app', 'G', '', 'stopped', 'red', NULL, '2024-01-01');
INSERT INTO config_info_gray VALUES (1, 'app', 'G', '', 'stopped', 'tag_red',
  '{"type":"tag","version":"1.0.0","expr":"red","priority":1}', NULL, '2024-01-01');
INSERT INTO his_config_info (nid, id, data_id, group_id, tenant_id, content, op_type, publish_type,
                             gray_name, ext_info, gmt_modified) VALUES
  (11, 0, 'deleted', 'G', 'public', 'old', 'D', 'formal', '', '', '2024-02-01'),
  (12, 0, 'published-again', 'G', 'public', 'old', 'D', 'formal', '', '', '2024-02-01'),
  (13, 0, 'published-again', 'G', '', 'live', 'I', 'formal', '', '', '2024-02-01'),
  (14, 0, 'inserted-by-sql', 'G', 'public', 'old', 'D', 'formal', '', '', '2024-02-01'),
  (15, 0, 'app', 'G', 'public', 'x', 'D', 'gray', 'beta', '{"gray_name":"beta"}', '2024-02-01'),
  (16, 0, 'app', 'G', 'public', 'x', 'D', 'gray', 'tag_red', '{"gray_name":"tag_red"}',
   '2024-02-01');
"""


def has_only_live_configs(node: Server) -> None:
    same([read(node, name) for name in ("deleted", "deleted-long-ago")], [404, 404])
    same([read(node, name) for name in ("published-again", "inserted-by-sql", "copied")],
         ["live"] * 3)
    same(read(node, "app", tag="blue"), "tagged")
    assert read(node, "app", tag="red") != "stopped"

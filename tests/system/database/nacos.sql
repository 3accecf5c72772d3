-- Times are those of a server eight hours east of Greenwich. HASH is filled in.
CREATE TABLE config_info (id serial PRIMARY KEY, data_id varchar(255) NOT NULL,
  group_id varchar(128), tenant_id varchar(128) DEFAULT '', content text NOT NULL, md5 varchar(32),
  gmt_create timestamp NULL, gmt_modified timestamp NULL, src_user text, src_ip varchar(20),
  app_name varchar(128), c_desc varchar(256), c_use varchar(64), effect varchar(64),
  type varchar(64), c_schema text, UNIQUE (data_id, group_id, tenant_id));
CREATE TABLE config_info_beta (data_id varchar(255), group_id varchar(128), tenant_id varchar(128),
  content text, beta_ips varchar(1024), gmt_create timestamp NULL, gmt_modified timestamp NULL);
CREATE TABLE config_info_tag (data_id varchar(255), group_id varchar(128), tenant_id varchar(128),
  content text, tag_id varchar(128), gmt_create timestamp NULL, gmt_modified timestamp NULL);
CREATE TABLE config_tags_relation (nid serial, id bigint NOT NULL, tag_name varchar(128) NOT NULL,
  tag_type varchar(64), data_id varchar(255), group_id varchar(128), tenant_id varchar(128));
CREATE TABLE his_config_info (nid serial PRIMARY KEY, id bigint NOT NULL, data_id varchar(255),
  group_id varchar(128), tenant_id varchar(128), content text, op_type char(10), md5 varchar(32),
  gmt_create timestamp NULL, gmt_modified timestamp NULL, src_user text, src_ip varchar(20));
CREATE TABLE tenant_info (id serial, kp varchar(128), tenant_id varchar(128),
  tenant_name varchar(128), tenant_desc varchar(256), gmt_create bigint, gmt_modified bigint);
CREATE TABLE group_capacity (id serial, group_id varchar(128), quota int, max_size int,
  gmt_create timestamp NULL, gmt_modified timestamp NULL);
CREATE TABLE tenant_capacity (id serial, tenant_id varchar(128), quota int, max_size int,
  gmt_create timestamp NULL, gmt_modified timestamp NULL);
CREATE TABLE users (username varchar(50) PRIMARY KEY, password varchar(500), enabled boolean);
CREATE TABLE roles (username varchar(50), role varchar(50));
CREATE TABLE permissions (role varchar(50), resource varchar(128), action varchar(8));

INSERT INTO config_info (id, data_id, group_id, tenant_id, content, md5, type, gmt_modified) VALUES
  (1, 'app', 'G', '', 'name: 商店 😀', 'wrong', 'yaml', '2024-01-01 08:00:00'),
  (2, 'app', 'G', 'dev', 'for dev', NULL, NULL, '2024-01-01 08:00:00'),
  (3, 'twin', 'G', '', 'newer', NULL, NULL, '2024-01-02 08:00:00'),
  (4, 'twin', 'G', 'public', 'older', NULL, NULL, '2024-01-01 08:00:00');
INSERT INTO config_tags_relation (nid, id, tag_name) VALUES (1, 1, 'web'), (2, 1, 'shop');
INSERT INTO config_info_beta VALUES ('app', 'G', '', 'beta', '127.9.9.9', NULL, '2024-01-01 08:00:00');
INSERT INTO config_info_tag VALUES ('app', 'G', '', 'tagged', 'blue', NULL, '2024-01-01 08:00:00');
INSERT INTO his_config_info (nid, id, data_id, group_id, tenant_id, content, op_type, gmt_modified)
  VALUES (1, 0, 'app', 'G', '', 'first', 'I', '2024-01-01 08:00:00'),
         (2, 1, 'app', 'G', '', 'first', 'U', '2024-01-01 08:00:00'),
         (3, 1, 'app', 'G', '', 'first', 'U', '2024-01-01 08:00:00');
INSERT INTO tenant_info VALUES (1, '1', 'dev', 'Development', NULL, 1704067200000, 1704067200000);
INSERT INTO group_capacity (group_id, quota) VALUES ('', 5000);
INSERT INTO tenant_capacity (tenant_id, quota) VALUES ('dev', 300);
INSERT INTO users VALUES ('nacos', 'HASH', true), ('second', 'HASH', true),
  ('reader', 'HASH', true), ('gone', 'HASH', false);
INSERT INTO roles VALUES ('nacos', 'ROLE_ADMIN'), ('second', 'ROLE_ADMIN'), ('reader', 'readers');
INSERT INTO permissions VALUES ('readers', ':*:*', 'r');

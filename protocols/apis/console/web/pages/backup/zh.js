export default {
  "A restore creates a new cluster. Everything written after the backup is lost.":
    "恢复会创建一个新集群，备份之后的写入都将丢失。",
  "Create a backup": "创建备份",
  "Create the archive on a host that can reach all members.": "在能访问所有成员的主机上创建归档。",
  "If apollo.admin-token is set, pass that token in APOLLO_TOKEN.":
    "如果设置了 apollo.admin-token，请通过 APOLLO_TOKEN 传入该令牌。",
  "It contains all stored data of all APIs, including history and accounts. Clients register ephemeral instances again.":
    "归档包含所有 API 存储的数据，包括历史和账户。临时实例由客户端重新注册。",
  "Log in as an administrator.": "以管理员身份登录。",
  "On every host, stop Muster and move its data directory aside.":
    "在每台主机上停止 Muster，并移走其数据目录。",
  "On one host only, restore the archive. The node's user must own the directory.":
    "仅在一台主机上恢复归档。目录必须属于运行节点的用户。",
  "Restore a backup": "恢复备份",
  "Set CONSUL_HTTP_TOKEN to a Consul token that has acl:write.":
    "将 CONSUL_HTTP_TOKEN 设为具有 acl:write 权限的 Consul 令牌。",
  "Set storage.partitions to the printed number. If db.url is set, point it at an empty database.":
    "将 storage.partitions 设为输出的数量。如果设置了 db.url，请让它指向空数据库。",
  "Start it with cluster.bootstrap-expect=1, or as the only entry of a fixed member list. Then add the other nodes with empty data directories, and change the setting back.":
    "以 cluster.bootstrap-expect=1（或只含该节点的固定成员列表）启动它，再以空的数据目录添加其他节点，并改回原设置。",
  "Start the node.": "启动节点。",
  "The Conflux key file (conflux.encryption.key-file) or its Vault keys":
    "Conflux 密钥文件（conflux.encryption.key-file）或 Vault 密钥",
  "The audit log of each node": "每个节点的审计日志",
  "The settings, certificates and rate limit rules": "设置、证书和限流规则",
  "An archive contains tokens. Treat it as a secret, unless backup.public-key is set.":
    "归档包含令牌。除非设置了 backup.public-key，否则请将其视为机密。",
  "Verify the archive.": "校验归档。",
  "What an archive contains": "归档包含的内容",
  "What to back up separately": "需要单独备份的内容",
};

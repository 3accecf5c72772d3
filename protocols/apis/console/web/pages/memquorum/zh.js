export default {
  "Delete the key {key}": "删除键 {key}",
  "Key pattern": "键的匹配模式",
  Keys: "键",
  "MemQuorum keeps no history, so this cannot be undone.": "MemQuorum 不保留历史，此操作无法撤销。",
  "MemQuorum stores keys by user. Enter a user ID to see them.":
    "MemQuorum 按用户存储键，请输入用户 ID。",
  "MemQuorum user {userId}": "MemQuorum 用户 {userId}",
  "Set a key": "写入键",
  Shard: "分片",
  Shards: "分片",
  "Shards led": "担任 Leader 的分片数",
  "The value was saved.": "值已保存。",
  "This key no longer exists.": "该键已不存在。",
  "This user has no keys that match.": "该用户没有匹配的键。",
  "User ID": "用户 ID",
  View: "查看",
};

export default {
  "Deletes its keys": "删除所锁的键",
  End: "结束",
  "End session": "结束会话",
  "End session {name}": "结束会话 {name}",
  "Its locks are released, and the keys are kept.": "它持有的锁将被释放，键会保留。",
  "Lock delay": "锁延迟",
  "Name, node or ID": "名称、节点或 ID",
  "These locks cannot be acquired for {seconds} s.": "{seconds} 秒内任何人都无法获取这些锁。",
  "Releases its locks": "释放锁",
  "The keys that it has locked are deleted.": "它锁定的键将被删除。",
  "The session was ended.": "会话已结束。",
  "This session does not exist, or your token does not have permission to read it.":
    "该会话不存在，或您的令牌无权读取。",
  Behavior: "结束时",
  "Consul ACLs hide the sessions that anonymous users cannot read.":
    "Consul ACL 会隐藏匿名用户无权读取的会话。",
  "Locked keys": "锁定的键",
  "No sessions are visible without a Consul token.": "未提供 Consul 令牌，没有可见的会话。",
  "No sessions found. Applications create sessions to lock keys and elect leaders.":
    "没有符合条件的会话。应用通过会话给键加锁和选主。",
  "This session locks no keys that your token can read.": "此会话没有锁定您的令牌可读取的键。",
  "This session locks no keys.": "此会话没有锁定任何键。",
};

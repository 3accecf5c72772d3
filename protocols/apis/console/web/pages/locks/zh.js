export default {
  "A page has up to {count} locks. The search covers this page.":
    "每页最多 {count} 个锁，搜索仅限本页。",
  Acquired: "获取时间",
  Expired: "已过期",
  "Fencing token": "Fencing 令牌",
  Holder: "持有者",
  "Key or holder": "键或持有者",
  "No Nacos locks found. Consul's locks are listed with its sessions.":
    "未找到 Nacos 锁。Consul 的锁显示在其会话中。",
  "Release the lock {key}": "释放锁 {key}",
  "The holder {owner} is not notified, so it may keep working.":
    "持有者 {owner} 不会收到通知，可能会继续工作。",
  "The lock was released.": "锁已释放。",
  Unlock: "解锁",
};

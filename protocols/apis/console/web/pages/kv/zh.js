export default {
  "(the folder's own key)": "（与目录同名的键）",
  "A session holds the lock on this key and will keep it.": "有会话持有此键的锁，保存后仍将持有。",
  "A session holds the lock on this key and will lose it.":
    "有会话持有此键的锁，删除后将失去该锁。",
  "All keys in this folder and its subfolders are deleted, including those hidden by the search.":
    "此目录及其子目录中的所有键都将被删除，包括被搜索条件隐藏的键。",
  "Delete folder": "删除目录",
  "Delete key": "删除键",
  Flags: "标志位",
  Folder: "目录",
  "Lock held by": "锁持有者",
  "Modify index": "修改索引",
  "Name begins with": "名称前缀",
  "New key": "创建键",
  "No keys found.": "没有符合条件的键。",
  "A segment of a key name cannot be empty, a dot or two dots.":
    "键名的各级不能为空，也不能是“.”或“..”。",
  "This key cannot be addressed by a URL path. Use a transaction to change it.":
    "此键无法用路径表示，只能通过事务修改。",
  "Not locked": "未加锁",
  "Show value": "显示值",
  Size: "大小",
  "The folder was deleted.": "目录已删除。",
  "The key was created.": "键已创建。",
  "The key was saved.": "键已保存。",
  "This key does not exist.": "该键不存在。",
  "These keys are Nacos configs, organized by namespace, group and data ID.":
    "这些键是 Nacos 的配置，按命名空间、分组和 Data ID 排列。",
  "This value is empty.": "此值为空。",
  "This value is hidden because it is encrypted.": "此值为加密配置，已隐藏。",
  "This value is binary. Download it to view it.": "此值不是文本，请下载查看。",
  "Consul ACLs hide the keys that anonymous users cannot read.":
    "Consul ACL 会隐藏匿名用户无权读取的键。",
  "Detect automatically": "自动识别",
  "No keys are visible without a Consul token.": "未提供 Consul 令牌，没有可见的键。",
  "Plain text": "纯文本",
  Syntax: "语法",
  "The key must be in the namespace {namespace}.": "键必须位于命名空间 {namespace} 中。",
  "This key is a config. Create it in the folder of its namespace.":
    "此键是一项配置，请在其命名空间的目录中创建。",
};

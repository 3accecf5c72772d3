export default {
  "You do not have permission to do this.": "您没有权限执行此操作。",
  "The node is not responding.": "节点没有响应。",
  "Copied.": "已复制。",
  Copy: "复制",
  "Copy the {tool} command": "复制 {tool} 命令",
  "Equivalent commands": "等效的命令行",
  Close: "关闭",
  Cancel: "取消",
  "The change was not applied. Someone else may have changed this first.":
    "操作未执行：可能已被他人抢先修改。",
  "Loading…": "加载中…",
  "Rows: {count}": "共 {count} 行",
  "Clear token": "清除令牌",
  "You see the Consul data that your token allows.": "按您的令牌权限显示 Consul 数据。",
  "Consul token": "Consul 令牌",
  "Use this token": "使用此令牌",
};

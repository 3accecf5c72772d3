export default {
  "You do not have permission to do this.": "您没有权限执行此操作。",
  "The node is not responding.": "节点没有响应。",
  "Copied.": "已复制。",
  Copy: "复制",
  "Copy the {tool} command": "复制 {tool} 命令",
  "Equivalent commands": "等效的命令行",
  Namespace: "命名空间",
  Production: "生产",
  Close: "关闭",
  Cancel: "取消",
  "The change was not applied. Someone else may have changed this first.":
    "操作未执行：可能已被他人抢先修改。",
  "Loading…": "加载中…",
  "Select all": "全选",
  "Select {name}": "选择 {name}",
  "Only the first {count} rows were selected.": "仅选中了前 {count} 行。",
  "Lists of up to {count} rows can be sorted. Narrow the search.":
    "最多可对 {count} 行排序，请缩小搜索范围。",
  "Rows: {count}": "共 {count} 行",
  "Clear token": "清除令牌",
  "You see the Consul data that your token allows.": "按您的令牌权限显示 Consul 数据。",
  "Consul token": "Consul 令牌",
  "Use this token": "使用此令牌",
  "Go to line": "跳到该行",
  "Save despite the error": "忽略错误并保存",
  "Someone else has changed the same lines. Confirm again to resolve the conflicts.":
    "他人修改了相同的行。请再次确认以解决冲突。",
  "Someone else has deleted this. Confirm again to create it with your text.":
    "此内容已被他人删除。再次确认将用您的文本重新创建。",
  "Someone else has deleted this. Copy your text before you close the dialog.":
    "此内容已被他人删除。关闭对话框前请先复制您的文本。",
  "Someone else's changes were merged into your text. Review it and confirm again.":
    "他人的修改已合并到您的文本中。请检查后再次确认。",
  "Syntax error in line {line}: {cause}": "第 {line} 行有语法错误：{cause}",
  "Syntax error: {cause}": "语法错误：{cause}",
  "The contents are the same.": "内容完全相同。",
  "The editor could not be loaded. Reload the page.": "无法加载编辑器，请刷新页面。",
  "The syntax is valid.": "语法正确。",
  "The syntax was not checked: {problem}": "未能校验语法：{problem}",
  "The text was not saved, because it has a syntax error.": "文本有语法错误，未保存。",
  "You have unsaved changes. Discard them?": "输入的内容尚未保存，要放弃吗？",
  "Your changes": "您的修改",
  "Line {line} repeats the key {key} of line {first}. Keep only one of them.":
    "第 {line} 行的键 {key} 与第 {first} 行重复，请只保留一个。",
  "The server already has this content.": "服务器上已是此内容。",
  "{problem} Confirm again to save it anyway.": "{problem}如仍要保存，请再次确认。",
};

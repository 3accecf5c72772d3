export default {
  "All matches in {place}": "{place} 中的全部结果",
  "Consul keys with this prefix": "以此为前缀的 Consul 键",
  "No matches. The search is case-sensitive.": "没有匹配项。搜索区分大小写。",
  "Not all namespaces were searched. Choose a namespace to search it first.":
    "未搜索全部命名空间。选择某个命名空间后会优先搜索它。",
  "Search results": "搜索结果",
  "Searching…": "搜索中…",
  "Without a Consul token, ACLs may hide keys.": "未提供 Consul 令牌时，ACL 可能会隐藏部分键。",
};

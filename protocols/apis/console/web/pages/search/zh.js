export default {
  "All matches in {place}": "{place} 中的全部结果",
  "Consul keys with this prefix": "以此为前缀的 Consul 键",
  "Search results": "搜索结果",
  "Without a Consul token, ACLs may hide keys.": "未提供 Consul 令牌时，ACL 可能会隐藏部分键。",
  "Nothing was found.": "没有匹配项。",
  "all namespaces": "所有命名空间",
  "There may be more matches. Type more to narrow the search.":
    "可能还有更多匹配项，请继续输入以缩小范围。",
  "Configs by application": "按应用匹配的配置",
  "Service instances": "服务实例",
  "Configs that this address listens to": "此地址监听的配置",
  "Apollo items": "Apollo 配置项",
  "Consul keys are matched by a case-sensitive prefix.": "Consul 键按前缀匹配，且区分大小写。",
};

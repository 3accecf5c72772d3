export default {
  "Exposure of this node": "本节点的暴露面",
  "Security mode: {mode}": "安全模式：{mode}",
  "API and address": "API 与地址",
  Authentication: "认证方式",
  "Anonymous read": "匿名可读",
  "Anonymous write": "匿名可写",
  nothing: "无",
  "No warnings.": "没有警告。",
  "This report shows what callers without credentials can do on each port of {node}. It is derived from the node's settings and ignores stored grants, such as the policies of Consul's anonymous token.":
    "本报告列出没有凭据的调用方在 {node} 各端口上可执行的操作。报告根据节点设置生成，不考虑已存储的授权，例如 Consul 匿名令牌的策略。",
};

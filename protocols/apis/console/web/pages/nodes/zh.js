export default {
  "Consul ACLs hide the nodes that anonymous users cannot read.":
    "Consul ACL 会隐藏匿名用户无权读取的节点。",
  Deregister: "注销",
  "Deregister node": "注销节点",
  "Deregister node {name}": "注销节点 {name}",
  "Its Consul services and checks are removed, and its sessions end.":
    "其 Consul 服务和健康检查将被删除，会话将结束。",
  "Name or address": "名称或地址",
  "No nodes are visible without a Consul token.": "未提供 Consul 令牌，没有可见的节点。",
  "None failing": "没有异常",
  "Only with failing checks": "仅含异常检查的节点",
  "Showing {shown} of {total} checks, the failing ones first.":
    "共 {total} 项检查，显示 {shown} 项，异常的在前。",
  "The node is listed again if it is a running Muster member, or if Nacos instances have its address.":
    "如果它是运行中的 Muster 成员，或有 Nacos 实例使用其地址，该节点仍会出现在列表中。",
  "The node was deregistered.": "节点已注销。",
  "This node does not exist, or your token does not have permission to read it.":
    "该节点不存在，或您的令牌无权读取。",
  "This node has no health checks.": "此节点没有健康检查。",
  "This node has no services.": "此节点没有服务。",
  "{count} critical": "{count} 项严重",
  "{count} warning": "{count} 项警告",
};

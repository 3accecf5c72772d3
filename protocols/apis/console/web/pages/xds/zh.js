export default {
  Acked: "已确认",
  "Client ID": "客户端 ID",
  "Clients rejecting": "拒绝配置的客户端",
  Delta: "增量（Delta）",
  "For Envoy, create a bootstrap file and run envoy -c envoy.json:":
    "Envoy：生成引导文件，然后运行 envoy -c envoy.json。",
  "For gRPC, create a bootstrap file and set GRPC_XDS_BOOTSTRAP to its path:":
    "gRPC：生成引导文件，然后将 GRPC_XDS_BOOTSTRAP 设为该文件的路径。",
  "Last NACK at {time}, for version {version}": "最近一次 NACK：{time}，版本 {version}",
  "Matching clients": "匹配的客户端",
  "Matching clients rejecting": "其中拒绝配置的客户端",
  Mode: "模式",
  "No clients found.": "没有符合条件的客户端。",
  "No xDS clients are connected": "暂无 xDS 客户端连接",
  "Not ready": "未就绪",
  "Not sent": "未发送",
  "Part of the ID": "ID 的一部分",
  Ready: "就绪",
  "Resource types": "资源类型",
  "Rules and metadata that are not in force": "未生效的规则和元数据",
  Sent: "已发送",
  "Showing {shown} of {total} clients. Filter by client ID to find the others.":
    "共 {total} 个客户端，仅显示 {shown} 个。可按客户端 ID 筛选其余客户端。",
  Since: "连接于",
  "State of the world": "全量（SotW）",
  "This node": "本节点",
  "This node has not loaded its services and rules yet.": "本节点尚未加载服务和规则。",
  "With core.auth.enabled, add --user and the client's account.":
    "如果启用了 core.auth.enabled，请添加 --user 和客户端的账户名。",
  "{node} did not respond. Its clients are not shown.": "{node} 未响应，因此未显示其客户端。",
};

export default {
  "0 to 1. If the share of healthy instances is at or below this value, clients receive all instances.":
    "0 到 1。健康实例的比例不高于此值时，客户端会获得全部实例。",
  "A client that still sends heartbeats will register it again.":
    "仍在发送心跳的客户端会重新注册它。",
  "Address or cluster": "地址或集群",
  "Bring online": "上线",
  Catalog: "Consul 目录",
  "Check type": "检查方式",
  "Nacos, Consul and DNS clients will receive this instance again.":
    "Nacos、Consul 和 DNS 的客户端将重新获得此实例。",
  "Nacos, Consul and DNS clients will no longer receive this instance. It stays registered.":
    "Nacos、Consul 和 DNS 的客户端将不再获得此实例。实例仍保持注册。",
  Clusters: "集群数",
  "Consul does not list an instance that was taken offline.": "Consul 不会列出已下线的实例。",
  "Consul does not list an instance with weight 0.": "Consul 不会列出权重为 0 的实例。",
  "Consul does not list this instance.": "Consul 未列出此实例。",
  "Delete service": "删除服务",
  "Edit service": "编辑服务",
  Ephemeral: "临时",
  Heartbeats: "临时（心跳）",
  Imported: "已导入",
  "Kubernetes cluster": "Kubernetes 集群",
  "Kubernetes object": "Kubernetes 对象",
  "This instance has no health checks.": "没有健康检查。",
  "This instance is not probed. It is healthy as long as it sends heartbeats.":
    "不做探测：只要持续收到心跳即为健康。",
  "This instance is not probed. A bridge copies it and its health from another registry.":
    "不做探测：此实例及其健康状态由桥接从另一个注册中心复制。",
  "This instance is not probed. It is healthy while Kubernetes reports it as ready, and only Kubernetes can remove it.":
    "不做探测：Kubernetes 报告其就绪即为健康，且只有 Kubernetes 能移除它。",
  "This instance is not probed. It stays registered as long as its SDK is connected.":
    "不做探测：实例随 SDK 的连接存续。",
  "This instance is not probed. Its health is set manually.": "不做探测：健康状态由人工设置。",
  "The instance will not reappear unless it is registered again.": "重新注册之前，它不会再出现。",
  "This instance has Consul health checks, but the console on this node does not show Consul data.":
    "其健康检查属于 Consul，本节点的控制台不提供 Consul 数据。",
  "Its protect threshold, metadata and health check settings are also deleted.":
    "其保护阈值、元数据和健康检查配置将一并删除。",
  "Instance type": "实例类型",
  "Last probe": "最近一次探测",
  "Line {line} of the metadata is not in the form name=value.":
    "元数据第 {line} 行不是“名称=值”的格式。",
  "The login or query failed with MySQL error {number}.":
    "登录或执行语句失败，MySQL 错误码 {number}。",
  Maintenance: "维护中",
  Metadata: "元数据",
  "Metadata that begins with a brace must be a JSON object with string values.":
    "以花括号开头的元数据必须是值均为字符串的 JSON 对象。",
  "New service": "创建服务",
  "No instances found.": "没有符合条件的实例。",
  "No instances": "无实例",
  "No output.": "没有输出。",
  "No probe has completed yet. Health checks may be disabled, or this address may not be allowed.":
    "尚无已完成的探测；也可能探测已关闭，或不允许探测此地址。",
  "No result: {members} did not respond.": "没有结果：{members} 未响应。",
  "No subscribers. Clients that only poll are not listed.": "没有订阅者。仅轮询的客户端不在此列。",
  "Node and service ID": "节点与服务 ID",
  "Not passing": "未通过",
  "Not probed: the host name lookup timed out.": "未探测：解析主机名超时。",
  "Not probed: the address is outside of naming.healthcheck.networks.":
    "未探测：地址不在 naming.healthcheck.networks 范围内。",
  "Not probed: the node is short of sockets or memory.": "未探测：节点的套接字或内存不足。",
  Offline: "已下线",
  'One name=value per line. A quoted value can contain line breaks: "a\\nb".':
    '每行一个“名称=值”。带引号的值可以包含换行："a\\nb"。',
  "Unhealthy only": "仅不健康的实例",
  "Service pages": "服务详情",
  Passing: "通过",
  Persistent: "持久化",
  "Protect threshold": "保护阈值",
  Protected: "已触发保护",
  "Remove instance": "注销实例",
  "SDK connection": "临时（长连接）",
  "SDKs register ephemeral instances by default.": "SDK 默认注册临时实例。",
  Subscribers: "订阅者",
  "Take offline": "下线",
  "The address cannot be reached (system error {number}).": "地址不可达（系统错误 {number}）。",
  "The response has the unexpected status {number}.": "响应状态码为 {number}，与预期不符。",
  "The response is not valid HTTP.": "收到的不是 HTTP 响应。",
  "The connection was closed before a response arrived.": "连接在收到响应之前被关闭。",
  "The connection was refused: nothing is listening on that port.":
    "连接被拒绝：该端口上没有程序在监听。",
  "The database is read-only.": "数据库处于只读状态。",
  "The host name does not resolve.": "主机名无法解析。",
  "{name} was set by the instance itself. You can override it, but not remove it.":
    "{name} 由实例自行注册：可以修改，但不能删除。",
  "The instance was changed.": "实例已更新。",
  "The instance was removed.": "实例已注销。",
  "{name} appears twice in the metadata.": "元数据中的 {name} 重复。",
  "The protect threshold has been reached, so clients also receive unhealthy instances.":
    "已触发保护阈值：客户端也会获得不健康的实例。",
  "The service was changed.": "服务已更新。",
  "The service was created.": "服务已创建。",
  "The service was deleted.": "服务已删除。",
  "This instance does not exist.": "该实例不存在。",
  "This service does not exist.": "该服务不存在。",
  "No response within 3 seconds.": "3 秒内没有响应。",
  "To see its checks, enter a Consul token with read access to this service and its node.":
    "要查看其健康检查，请提供可读取此服务及其节点的 Consul 令牌。",
  "To see its checks, your account needs read permission on consul/health.":
    "要查看其健康检查，您的账户需要 consul/health 的读权限。",
  Warning: "警告",
  Weight: "权重",
  "{healthy} of {all}": "{healthy} / {all}",
  "All instances healthy": "全部实例健康",
  "All services": "全部服务",
  "Arrows point from a subscriber to the service. A dashed arrow means that the subscriber was matched only by its IP address.":
    "箭头从订阅者指向服务。虚线表示订阅者仅按 IP 地址匹配。",
  Critical: "严重",
  "Dependency graph": "依赖关系图",
  Health: "健康状况",
  "IP address": "IP 地址",
  "Matched by": "匹配依据",
  "No services found. Services appear here when applications register them. Check the namespace and the filters.":
    "没有符合条件的服务。应用注册服务后会显示在这里，请检查命名空间和筛选条件。",
  "No subscriptions found. Only Nacos clients that subscribe are known; Consul, DNS and polling clients are not.":
    "没有符合条件的订阅。这里只有发起订阅的 Nacos 客户端，不含 Consul、DNS 和轮询客户端。",
  "None healthy": "没有健康实例",
  "Not a service": "未注册服务",
  "Service list": "服务列表",
  "Service views": "服务视图",
  "Some healthy": "部分健康",
  Subscriber: "订阅者",
  "Subscriber's health": "订阅者的健康状况",
  "Subscribes to": "订阅的服务",
  Subscriptions: "订阅关系",
  "With unhealthy instances": "含不健康实例",
  "{count} offline": "{count} 个已下线",
  "Tags, metadata": "标签与元数据",
  "Consul lists these instances. Nacos clients do not receive those without a port, sidecars and gateways, or any if consul.share-services is false.":
    "以下是 Consul 列出的实例。Nacos 客户端不会获得没有端口的实例、sidecar 和网关；consul.share-services 为 false 时则全部不会获得。",
  "Edit checker": "编辑检查器",
  "Expected status": "期望的状态码",
  Headers: "请求头",
  "Health checker": "健康检查器",
  "Health checker of {name}": "{name} 的健康检查器",
  "Health checkers for persistent instances": "持久实例的健康检查器",
  Highlight: "高亮",
  "It probes only the persistent instances of this cluster.": "它只探测此集群的持久实例。",
  "No probes": "不探测",
  "On hover or focus": "悬停或聚焦时",
  "Only in the Consul catalog": "仅在 Consul 目录中",
  "SQL statement": "SQL 语句",
  "Showing {shown} of {total} subscriptions, those to unhealthy services first. Filter by name to see others.":
    "显示 {total} 个订阅中的 {shown} 个，订阅不健康服务的排在前面。可按名称筛选以查看其余订阅。",
  "The health checker was changed.": "健康检查器已修改。",
  "The instance's port": "实例的端口",
  "To see services that only Consul lists, your account needs read permission on consul/health.":
    "要查看仅在 Consul 中列出的服务，您的账户需要 consul/health 的读权限。",
  "Without a Consul token, services that only Consul lists can be missing.":
    "未提供 Consul 令牌时，可能看不到仅在 Consul 中列出的服务。",
  "{healthy} of {all}, {warning} warning": "{healthy} / {all}，{warning} 个警告",
  "{label}: someone else has changed this. Confirm again to replace their change.":
    "{label}：已被他人修改。再次确认将覆盖对方的修改。",
};

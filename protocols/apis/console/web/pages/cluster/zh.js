export default {
  "A member can be drained or removed only while a majority of the remaining members is reachable.":
    "只有留下的成员过半可达时，才能排空或移除成员。",
  "Add a node": "添加节点",
  "Add node": "添加",
  Down: "离线",
  Drain: "排空",
  "Drain {address}": "排空 {address}",
  Drained: "已排空",
  Draining: "排空中",
  "Draining has started.": "已开始排空。",
  "Not joined": "等待加入",
  "HOST:PORT of its main port": "主端口的 HOST:PORT",
  "Replicas: {held}, voter: {votes}, leader: {leads}": "副本 {held}，投票 {votes}，Leader {leads}",
  Isolated: "已隔离",
  "The member catches up, then becomes a voter and leader in its share of the partitions again.":
    "它会追上数据，并重新分得投票权和 Leader 身份。",
  "The node copies its share of the partitions, then becomes a voter and can be elected leader. The cluster keeps serving clients.":
    "它会先复制分配给它的分区，然后参与投票并担任 Leader。期间客户端不受影响。",
  "The node hands over its voter roles ({votes}) and leader roles ({leads}) but remains a member. You can then stop or reactivate it.":
    "它会把投票权（{votes} 个）和 Leader 身份（{leads} 个）交给其他成员，但仍是集群成员。之后可以停机，也可以恢复。",
  "This node is already a member.": "该节点已经是集群成员。",
  Leaving: "移除中",
  Member: "成员",
  Members: "成员",
  "Remaining voters: {staying}. If one of them fails, writes stop.":
    "之后只剩 {staying} 个成员参与投票，其中任何一个故障都会导致无法写入。",
  "Other members take over its partitions ({held}). It then leaves the cluster and can be stopped. It cannot be added again until the removal is complete.":
    "其他成员会接管它的分区（{held} 个），随后它被移出集群，可以停机。完成之前不能重新加入。",
  "Partition 0 has no leader. This page shows the last known state, and membership cannot be changed.":
    "分区 0 没有 Leader。这里显示的是本节点最后所知的情况，现在无法变更成员。",
  "Partitions without a leader since {since}: {partitions}. They cannot accept writes.":
    "自 {since} 起没有 Leader 的分区：{partitions}。这些分区无法写入。",
  "Partitions without a leader: {partitions}. They cannot accept writes.":
    "没有 Leader 的分区：{partitions}。这些分区无法写入。",
  "Serves this page": "提供本页面",
  "Start each additional node with an empty data directory:": "用空的数据目录启动其余每个节点：",
  Suspicious: "可疑",
  Reactivate: "恢复",
  "Reactivate {address}": "恢复 {address}",
  Active: "参与中",
  "The node is being added to the cluster.": "集群正在接纳该节点。",
  "The data is split into {groups} partitions. The table shows in how many of them each member is a replica, a voter and the leader.":
    "数据分为 {groups} 个分区。下表列出每个成员持有、参与投票和领导的分区数。",
  "The removal has started.": "已开始移除。",
  "This node is standalone": "本节点以单机模式运行",
  "This page is served by the node being removed, and stops updating once the node has left. Continue in the console of another member: {others}.":
    "当前页面正是由被移除的节点提供的，它退出集群后页面将不再更新。请改用其他成员的控制台：{others}。",
  Up: "在线",
  Voter: "投票",
  "Desired state": "目标状态",
  "since {since}": "自 {since}",
  "{address} is not a voter yet. Replicas so far: {held}.":
    "{address} 尚未参与投票，目前持有 {held} 个分区。",
  "{address} is being drained. Voter roles left: {votes}; leader roles left: {leads}.":
    "正在排空 {address}，还剩 {votes} 个投票权、{leads} 个 Leader 身份。",
  "{address} is being removed. Replicas left: {held}.":
    "正在移除 {address}，它还在 {held} 个分区中。",
  "{address} is drained. You can stop or reactivate it.": "{address} 已排空，可以停机或恢复。",
  "{address} is no longer a member. You can stop it.": "{address} 已不是集群成员，可以停机。",
  "{address} is unfit, and other members do its work. The overview shows why.":
    "{address} 状况异常，其工作已由其他成员接管。原因见概览页。",
  "Fitness and links": "节点状况与连通性",
  "Each row shows how a member reaches the others, by their numbers.":
    "每行显示一个成员如何连接其他成员，列号即成员编号。",
  From: "发起方",
  Direct: "直连",
  "Through {via}": "经 {via} 中转",
  "Not reached": "不可达",
  "Number: relayed through that member": "数字：经该编号的成员中转",
  "No response, or an older version": "没有响应，或版本较旧",
  "No member that responds reaches {to}.": "有响应的成员都无法连接 {to}。",
  "These members do not reach {to}: {list}": "以下成员无法连接 {to}：{list}",
  "{from} reaches {to} only through {via}.": "{from} 只能经 {via} 中转连接 {to}。",
  Learner: "Learner",
  "Majority in one zone": "多数派在同一可用区",
  "No zone": "未设置可用区",
  Partition: "分区",
  Partitions: "分区",
  "To see the partitions, your account needs read permission on nacos/metrics.":
    "要查看分区，您的账户需要 nacos/metrics 的读权限。",
  "{zone}: if this zone fails, these partitions lose their majority: {list}":
    "{zone}：此可用区故障时，这些分区将失去多数派：{list}",
  "It can become the first member of a cluster and keep its data. All members need the same secret join token, such as the output of openssl rand -hex 16.":
    "它可以保留数据，成为集群的第一个成员。所有成员需要相同且保密的加入令牌，例如 openssl rand -hex 16 的输出。",
  "On this node, replace --bootstrap-expect 1 with the same --join, so that it cannot bootstrap another cluster after losing its disk. No restart is needed.":
    "在本节点上把 --bootstrap-expect 1 换成相同的 --join，以免它丢失磁盘后创建出另一个集群。无需重启。",
  "Restart it without standalone, as a cluster of one:": "去掉 standalone，将它重启为单成员集群：",
  "Start the node with an empty data directory, the same settings as the other nodes, and the join token or its own certificate. With --join it adds itself; only a node with a fixed member list must be added here.":
    "请使用空的数据目录、与其他节点相同的配置，以及加入令牌或它自己的证书启动该节点。使用 --join 时它会自行加入；只有使用固定成员列表的节点才必须在此添加。",
  "{address} has not joined yet. Start it with --join {member} and the join token or its own certificate.":
    "{address} 尚未加入。请使用 --join {member} 以及加入令牌或它自己的证书启动它。",
};

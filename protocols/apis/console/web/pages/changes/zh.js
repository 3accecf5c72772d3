export default {
  "The change ends, and nothing is published.": "变更将结束，不会发布任何内容。",
  "With the last approval, the change is published or its rollout starts.":
    "获得最后一个批准后，变更将发布或开始分批发布。",
  "Cancel the change": "撤回变更",
  Pause: "暂停",
  "Clients keep their version. Checks continue.": "客户端保持当前版本，检查继续进行。",
  Resume: "继续",
  "The rollout continues.": "分批发布将继续。",
  Abort: "中止",
  "All clients return to the previous version.": "所有客户端将回到之前的版本。",
  Revert: "撤销变更",
  "A new change restores the previous version.": "将通过一个新的变更恢复之前的版本。",
  "Requested by": "申请人",
  Approvals: "批准数",
  "Approver role": "审批角色",
  "It goes on without clients or instances.": "即使没有客户端或实例，发布也会继续。",
  "It checks only {services}.": "仅检查 {services}。",
  "Reverted by {id}": "已被变更 {id} 撤销",
  Deletion: "删除",
  Event: "事件",
  Events: "事件记录",
  "Event filter": "订阅事件",
  "Message format": "消息格式",
  "This scope already has a policy.": "该范围已有策略。",
  "For your review": "待您审批",
  "Show ended changes": "显示已结束的变更",
  "Rolling out": "分批发布中",
  Paused: "已暂停",
  Completed: "已完成",
  "Rolled back": "已回滚",
  Requested: "已申请",
  "Stage started": "阶段开始",
  Resumed: "已继续",
  "{count} of {total}": "{count} / {total}",
  "Stage {stage} of {stages}": "第 {stage} 阶段，共 {stages} 个",
  Stage: "阶段",
  Current: "当前",
  "Bake time": "观察时长",
  "Clients reached": "覆盖的客户端",
  Query: "查询",
  Limit: "上限",
  "{count} ({bad} unhealthy)": "{count} 个，其中 {bad} 个不健康",
  Baked: "已观察",
  "The change was updated.": "变更已更新。",
  "Fetched the new version": "已获取新版本",
  "Selected clients": "选中的客户端",
  "Control clients": "对照组客户端",
  "Unhealthy selected clients": "选中且不健康的客户端",
  Rollout: "分批发布",
  "Waiting: {reason}": "等待中：{reason}",
  "A namespace ID, Apollo's ENV/APP, or a Conflux tenant.":
    "命名空间 ID、Apollo 的 ENV/APP，或 Conflux 租户。",
  Cause: "起因",
  "Change requests": "变更申请",
  "Copy it now, because it is not shown again.": "请立即复制，它不会再次显示。",
  "Have left": "已离开",
  "Health over time": "健康状况变化",
  "Its configs can then be changed without validation or approval.":
    "之后，其中的配置无需校验或审批即可修改。",
  Masks: "掩码",
  "New webhook": "新建 Webhook",
  "No webhooks found.": "没有 Webhook。",
  "Promote the stage": "推进到下一阶段",
  "Being applied": "正在生效",
  Promoted: "已推进",
  "Send a test": "发送测试",
  "Signing secret": "签名密钥",
  Tested: "已验证",
  "The bake time of this stage ends now. Checks continue.": "本阶段的观察立即结束，检查继续进行。",
  "The receiver has accepted the test.": "接收方已接受测试消息。",
  Validation: "校验",
  "Service or program": "服务或程序",
  Program: "程序",
  "No application name": "无应用名",
  "Latest clients that left with the change": "最近获得变更后离开的客户端",
  "Approvals from {role}: {count}": "需 {role} 的 {count} 个批准",
  "Stages: {count}": "{count} 个阶段",
  "{count} waiting": "{count} 条待发送",
  "{selected} with the change, {control} without it, {bad} unhealthy":
    "{selected} 个已获得变更，{control} 个未获得，{bad} 个不健康",

  // The templates of reasons.js.
  "{reason}; resume to accept that": "{reason}；继续发布即表示接受此风险",
  "{reason}; to roll out without this evidence, pass --timed-only to `musterctl policy update` if the policy has stages but no approvers, and otherwise to this change":
    "{reason}；如需在缺少这些依据时发布，请使用 --timed-only：策略有阶段但没有审批人时，将它传给 `musterctl policy update`，否则传给本次变更",
  "there is no evidence: {reason}": "缺少判断依据：{reason}",
  "emergency: {text}": "紧急变更：{text}",
  "stage {stage} ({text}) has {count} of {total} clients":
    "第 {stage} 阶段（{text}）覆盖 {total} 个客户端中的 {count} 个",
  "stage {stage} ({text}) has {count} of {total} clients; it is repeated, because a client that got the change has left":
    "第 {stage} 阶段（{text}）覆盖 {total} 个客户端中的 {count} 个；有客户端获得变更后离开，因此重复此阶段",
  "stage {stage} ({text}) begins with {count} of {total} clients, to try the change on every service":
    "第 {stage} 阶段（{text}）先覆盖 {total} 个客户端中的 {count} 个，以便在每个服务上试用变更",
  "stage {stage} ({text}) has no healthy client": "第 {stage} 阶段（{text}）没有健康的客户端",
  "stage {stage} ({text}) would reach {count} of {total} clients, as when they share an address":
    "第 {stage} 阶段（{text}）将覆盖 {total} 个客户端中的 {count} 个，它们可能共用地址",
  "stage {stage} ({text}) would reach all clients of {group}, of which none has run with the change for a bake time":
    "第 {stage} 阶段（{text}）将覆盖{group}的全部客户端，而其中还没有客户端使用此变更运行满观察时长",
  "stage {stage} ({text}) would take the last client of {group}":
    "第 {stage} 阶段（{text}）将选中{group}的最后一个客户端",
  "stage {stage} ({text}) would take the last client of {group}, after one that got the change has left":
    "第 {stage} 阶段（{text}）将选中{group}的最后一个客户端，而此前已有客户端获得变更后离开",
  "no client of stage {stage} ({text}) has stayed for its bake time":
    "第 {stage} 阶段（{text}）没有客户端运行满观察时长",
  "a service": "某个服务",
  "a program": "某个程序",
  "the clients are being counted": "正在统计客户端",
  "clients may be reconnecting, because a member has failed, started or moved them":
    "有成员发生故障、刚刚启动或迁移了客户端，客户端可能正在重连",
  "a member has not reported its clients": "有成员尚未上报其客户端",
  "no client is listening to the config": "没有客户端在监听此配置",
  "no client has a healthy instance of the named services": "没有客户端拥有指定服务的健康实例",
  "no selected client is left": "选中的客户端已全部离开",
  "no selected client has stayed for the bake time": "没有选中的客户端运行满观察时长",
  "only {count} of {total} clients have healthy instances or listen to the config, and there is no query":
    "{total} 个客户端中只有 {count} 个拥有健康实例或在监听此配置，且未设置查询",
  "only {count} of {total} selected clients have fetched the change":
    "{total} 个选中的客户端中只有 {count} 个已获取变更",
  "the client {address} has the change and may be gone":
    "客户端 {address} 已获得变更，但可能已离开",
  "the client {address} has the change, and an instance at its address is failing":
    "客户端 {address} 已获得变更，且其地址上有实例不健康",
  "the client {address} keeps downloading the change": "客户端 {address} 在反复下载变更",
  "the client {address} has not yet run for as long as one that left with the change":
    "客户端 {address} 的运行时间还短于一个获得变更后离开的客户端",
  "the client {address} has started with the change, and is not listening yet":
    "客户端 {address} 已使用变更启动，但尚未开始监听",
  "{count} of {total} selected clients and {otherCount} of {otherTotal} others are unhealthy, gone or restarting, in {group}":
    "{group}有客户端不健康、已消失或正在重启：选中的客户端 {count} / {total}，其他客户端 {otherCount} / {otherTotal}",
  "{count} of {total} clients of {group} that started with the change have downloaded it and disappeared":
    "{group}有 {total} 个客户端使用变更启动，其中 {count} 个下载变更后消失",
  "the selected clients of {group} leave far more often than the others":
    "{group}中选中的客户端离开的频率远高于其他客户端",
  "one selected client of {group} after another has left, and no other client has in that time":
    "{group}中选中的客户端接连离开，而同一时间内其他客户端没有离开",
  "{count} of {total} selected clients of {group} have crashed with the change":
    "{group}的 {total} 个选中的客户端中有 {count} 个获得变更后崩溃",
  "in two stages in a row, a selected client of {group} has left, and no other client has":
    "{group}连续两个阶段都有选中的客户端离开，而其他客户端没有离开",
  "{group} has only {count} of its {total} clients left":
    "{group}的 {total} 个客户端只剩 {count} 个",
  "{group} is unhealthy at the addresses of {count} of {total} selected clients and {otherCount} of {otherTotal} others":
    "{group}在部分客户端的地址上不健康：选中的客户端 {count} / {total}，其他客户端 {otherCount} / {otherTotal}",
  "query {number} returned {value}, above its limit of {limit}":
    "查询 {number} 返回 {value}，超过上限 {limit}",
  "query {number} has no result: {reason}": "查询 {number} 没有结果：{reason}",
  "the queries have results again": "查询已恢复返回结果",
  "it has not run": "尚未执行",
  "the leader has no rollouts.prometheus.url": "Leader 未设置 rollouts.prometheus.url",
  "Prometheus returned HTTP {text}": "Prometheus 返回 HTTP {text}",
  "the result is neither a number nor a vector": "结果既不是数值也不是向量",
  "the result is empty": "结果为空",
  "the result is NaN": "结果为 NaN",
  "a series is NaN": "有序列的值为 NaN",
  "the data was restored or recovered": "数据经过了备份还原或故障恢复",
  "the config has changed since the request": "申请之后配置已被修改",
  "the policy's approvers or stages have changed since the request":
    "申请之后策略的审批人或阶段已被修改",
  "the config, or the policy's approvers or stages, have changed since the request":
    "申请之后，配置或策略的审批人、阶段已被修改",
  "the change {id} was completed first": "变更 {id} 已先行完成",
  "the emergency {id} has replaced it": "已被紧急变更 {id} 取代",
};

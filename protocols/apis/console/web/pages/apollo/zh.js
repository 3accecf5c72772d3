export default {
  "App ID": "应用 ID",
  Department: "部门",
  Owner: "负责人",
  "App ID or name contains": "应用 ID 或名称包含",
  Private: "私有",
  Public: "公共",
  Associated: "关联",
  "Unreleased: {count}": "{count} 项未发布",
  "This cluster has no namespaces that you have permission to read.":
    "此集群中没有您可以查看的命名空间。",
  "This application does not exist in any environment.": "所有环境中都没有此应用。",
  "Environments and clusters": "环境与集群",
  "Item added": "新增",
  "Item deleted": "删除",
  "Item changed": "修改",
  "No values differ.": "配置没有差异。",
  "Client addresses": "灰度 IP",
  "Client labels": "灰度标签",
  "This branch has no rules, so no client receives it.":
    "尚无灰度规则，因此没有客户端会获取此版本。",
  "Gray rules": "灰度规则",
  "Branch items": "灰度配置项",
  "Data center": "数据中心",
  "Edit {name} as text": "以文本方式编辑 {name}",
  "Clients do not see changes until you publish them.": "发布之前，修改不会对客户端生效。",
  "Saved, not yet published.": "已保存，尚未发布。",
  "Release title": "发布名称",
  "Release comment": "发布说明",
  Items: "配置项",
  "Edit as text": "文本编辑",
  "Unpublished changes: {count}": "有 {count} 项变更尚未对客户端生效",
  Releases: "发布历史",
  "Gray branch": "灰度版本",
  "Namespace pages": "此命名空间的页面",
  "Normal release": "普通发布",
  "Gray release": "灰度发布",
  "Gray rules set": "更新灰度规则",
  "Branch merged": "灰度全量发布",
  "Release applied to the branch": "主版本发布同步到灰度",
  "Rollback applied to the branch": "主版本回滚同步到灰度",
  "Branch abandoned": "放弃灰度",
  "Merged branch deleted": "全量发布后删除灰度",
  "Clients receive this release again, and all newer releases are permanently abandoned.":
    "客户端将重新获取此版本，之后的所有版本将被永久废弃。",
  "The items are not modified, and appear as unreleased changes.":
    "配置项保持不变，并显示为未发布的变更。",
  "Roll back to {title}": "回滚到 {title}",
  Abandoned: "已废弃",
  "No releases yet.": "暂无发布记录。",
  Release: "发布版本",
  Newer: "较新",
  Older: "较早",
  "A new key is disabled. Give it to all clients before you enforce it.":
    "新密钥处于禁用状态。请先分发给所有客户端，再启用强制校验。",
  "Abandon branch": "放弃灰度",
  "Access key {id}": "访问密钥 {id}",
  "Access keys": "访问密钥",
  "Add item": "新增配置项",
  "Add rule": "新增规则",
  "All applications can read a public namespace, even without an access key.":
    "所有应用都可以读取公共命名空间，且无需访问密钥。",
  "All clients receive the branch's items, including its unpublished changes.":
    "所有客户端都将获取灰度版本的配置项，包括尚未发布的变更。",
  "Associate public namespace": "关联公共命名空间",
  "Choose 1 to {count} other clusters.": "请选择 1 至 {count} 个其他集群。",
  "Client address": "客户端地址",
  "Client label": "客户端标签",
  "Client view": "客户端视图",
  "Clients also get values that you do not have permission to read.":
    "客户端还会获取您无权查看的配置。",
  "Clients inherit its values, and you can override them in this cluster.":
    "客户端将继承其配置，您可以在此集群中覆盖。",
  "Clients see no change until you add a rule and publish the branch.":
    "添加规则并发布灰度版本之前，客户端不受影响。",
  "Clients that match the gray rules get the gray branch instead of these values.":
    "匹配灰度规则的客户端获取的是灰度版本，而非以下配置。",
  "Comments in {place}": "{place} 中的备注",
  "Compare and synchronize": "对比与同步",
  "Create access key": "创建访问密钥",
  "Create app": "创建应用",
  "Create cluster": "创建集群",
  "Create gray branch": "创建灰度版本",
  "Create namespace": "创建命名空间",
  Created: "创建时间",
  "Created.": "已创建。",
  "Delete rule": "删除规则",
  "Delete the branch": "删除灰度版本",
  "Delete {key}": "删除 {key}",
  Disabled: "已禁用",
  "Each line is key = value or a # comment. \\n is a line break; \\\\n is the text \\n.":
    "每行为 key = value 或 # 注释。\\n 表示换行，\\\\n 表示文本 \\n。",
  "Edit rule": "编辑规则",
  "Edit {key}": "编辑 {key}",
  "Emergency publish": "紧急发布",
  Enforced: "强制校验",
  "Enter at least one address or label.": "请至少输入一个地址或标签。",
  Environments: "环境",
  "Exact key": "完整的键",
  "Expected key = value or a # comment.": "应为 key = value 或 # 注释。",
  "Filter items": "筛选配置项",
  Inherited: "继承",
  "Inherited from": "继承自",
  "Instances of the gray branch": "灰度版本的实例",
  "Instances of the main version": "主版本的实例",
  "It gets a default cluster with an empty namespace in every environment.":
    "将在每个环境中创建默认集群和一个空的命名空间。",
  "Item history": "更改历史",
  "Its clients are listed under": "其客户端列于",
  "Its clients get the default cluster's values until you publish in it.":
    "在此集群发布之前，其客户端获取默认集群的配置。",
  "Its clients return to the main version. This cannot be undone.":
    "其客户端将回到主版本。此操作无法撤销。",
  "Merge and publish": "全量发布",
  "No applications found.": "没有匹配的应用。",
  "No client has read the current release in the last 25 hours.":
    "最近 25 小时内没有客户端读取当前版本。",
  "No items found.": "没有匹配的配置项。",
  "No other application has a public namespace.": "其他应用都没有公共命名空间。",
  "No published values found.": "没有匹配的已发布配置。",
  "No such item": "无此项",
  "Observed only": "仅观察",
  Override: "覆盖",
  "Override {key}": "覆盖 {key}",
  Overrides: "覆盖了",
  "Public, with the department as a prefix": "公共，以部门作为前缀",
  "Received at": "获取时间",
  "Restored to the last release.": "已恢复为最近发布的内容。",
  "Revoke all changes": "撤销全部变更",
  "Revoke change": "撤销变更",
  "Revoke the change of {key}": "撤销 {key} 的变更",
  "Rules take effect at once if the branch has been published.":
    "如果灰度版本已发布，规则将立即生效。",
  "Saved items": "已保存的配置项",
  Secret: "密钥",
  "Select items that exist in {place}.": "请选择 {place} 中存在的配置项。",
  "Separate entries with commas. A client must match one; * matches all.":
    "多项之间用逗号分隔。客户端匹配任意一项即可，* 匹配全部。",
  "Show equal values": "显示相同的值",
  "Showing {count} of {total} items. Use the filter to find others.":
    "共 {total} 项，仅显示 {count} 项。请通过筛选查找其他配置项。",
  "Someone else has changed the comment to “{comment}”. Confirm again to replace it.":
    "备注已被他人改为“{comment}”。再次确认将替换它。",
  "Someone else has changed this. Review the new diff and confirm again.":
    "内容已被他人修改。请检查新的差异后再次确认。",
  "Someone else has merged or abandoned this gray branch.": "此灰度版本已被他人全量发布或放弃。",
  Synchronize: "同步",
  "Synchronize from {place}": "从 {place} 同步",
  "Synchronize to all of them": "同步到所有这些集群",
  "Synchronize to {place}": "同步到 {place}",
  "The key {key} appears twice.": "键 {key} 重复。",
  "The main version has unpublished changes. Publish or revoke them first.":
    "主版本有未发布的变更，请先发布或撤销。",
  "This application has no access keys in this environment.": "此应用在该环境中没有访问密钥。",
  "This cluster has no release, so its clients get that of the default cluster. The first release here replaces all of those values. To keep them, synchronize them from the default cluster first.":
    "此集群尚未发布，其客户端获取默认集群的版本。此处的首次发布将整体替换这些配置；如需保留，请先从默认集群同步。",
  "This copies saved values and comments. It deletes and publishes nothing.":
    "将复制已保存的值和备注，不会删除或发布任何内容。",
  "This namespace follows the Nacos config {name}. Change it there.":
    "此命名空间跟随 Nacos 配置 {name}，请在该配置中修改。",
  "This namespace has no gray branch.": "此命名空间没有灰度版本。",
  "This restores what was last published. Clients see no change.":
    "将恢复为最近发布的内容，客户端不受影响。",
  "Use letters, digits and - _ .": "可使用字母、数字和 - _ .",
  "What clients get": "客户端获取的配置",
  "What these clients get: {rules}": "以下客户端获取的配置：{rules}",
  "While any key is enforced, clients without an enforced key are rejected. An observed key only logs them.":
    "只要有密钥启用了强制校验，未持有此类密钥的客户端就会被拒绝。仅观察的密钥只记录日志。",
  "{address} matches no client. Use single addresses or *.":
    "{address} 无法匹配任何客户端。请使用单个地址或 *。",
  "A new key is disabled. Enforce it before clients use it.":
    "新密钥处于禁用状态。请在客户端使用前将其设为强制校验。",
  "All applications can read a public namespace, each with its own access key.":
    "所有应用都可以用各自的访问密钥读取公共命名空间。",
  "This application's clients get 401: strict mode requires an access key, and none is enabled in this environment.":
    "此应用的客户端会收到 401：严格模式要求访问密钥，而该环境中没有已启用的密钥。",
  "In strict mode, only clients with an access key get these values.":
    "严格模式下，只有持有访问密钥的客户端才能获取这些值。",
  "Observed (strict mode)": "观察（严格模式）",
  "Strict mode rejects all clients without an enabled key. An observed key is accepted only while no key is enforced.":
    "严格模式会拒绝所有未持有已启用密钥的客户端。仅当没有强制校验的密钥时，才接受观察状态的密钥。",
  "This starts from the inherited file. Your copy replaces all of it, and does not follow its later changes.":
    "初始内容为继承的文件。您的副本将整体取代它，且不再跟随它的后续修改。",
};

export default {
  "API server: {server}": "API 服务器：{server}",
  "Cluster {cluster}": "集群 {cluster}",
  "Cluster {cluster} is no longer in the settings. Its imports remain, but are not updated.":
    "集群 {cluster} 已不在设置中。从它导入的内容仍然保留，但不再更新。",
  "Cluster {cluster} no longer lists some imports (instances: {instances}, configs: {configs}). Muster keeps them in case the list is wrong.":
    "集群 {cluster} 不再列出部分已导入的内容（{instances} 个实例，{configs} 个配置）。为防列表有误，Muster 暂时保留它们。",
  "Configs: {count}": "{count} 个配置",
  "Confirm removals": "确认移除",
  "Export services": "导出服务",
  "Filter objects and problems": "筛选对象和问题",
  Holding: "暂缓移除",
  "Import services": "导入服务",
  "In Kubernetes": "Kubernetes 中的名称",
  "In Muster": "Muster 中的名称",
  "Instances: {count}": "{count} 个实例",
  "Muster will remove all instances and configs that it imported from this cluster. Nothing changes in Kubernetes.":
    "Muster 将移除从此集群导入的全部实例和配置。Kubernetes 中的内容不受影响。",
  "Muster will remove the imported instances and configs that this cluster no longer lists. Check first that they were really deleted in Kubernetes.":
    "Muster 将移除此集群不再列出的已导入实例和配置。请先确认它们确实已在 Kubernetes 中删除。",
  "No member runs the sync at the moment. Either there is no leader, or the settings select nothing to sync.":
    "当前没有成员在运行同步：可能没有 Leader，或设置中未选择任何要同步的内容。",
  "No objects found.": "没有符合条件的对象。",
  Object: "对象",
  "Part of a name or message": "名称或消息的一部分",
  "Prune cluster {cluster}": "清理集群 {cluster}",
  "Remove imports": "移除导入的内容",
  "Showing {shown} of {total} objects. Filter to find the others.":
    "共 {total} 个对象，仅显示 {shown} 个。可通过筛选查找其余对象。",
  "Synced objects": "已同步的对象",
  Task: "任务",
  "The imports were removed.": "导入的内容已移除。",
  "The removals were confirmed.": "已确认移除。",
  "{task} in cluster {cluster}": "{task}（集群 {cluster}）",
  "{task}: last error at {time}": "{task}：最近一次错误发生于 {time}",
};

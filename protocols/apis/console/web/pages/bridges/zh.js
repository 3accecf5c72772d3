export default {
  "All keys": "全部键",
  "Conflicts: {count}. To list them, run:": "有 {count} 个冲突。如需查看，请运行：",
  Entries: "条目",
  "Filter services": "筛选服务",
  "Held changes: {count}. If they are intended, run:":
    "有 {count} 项变更已暂缓。如确需执行，请运行：",
  "If the original cluster is gone, run:": "如果原集群已不存在，请运行：",
  "Muster providers": "Muster 提供者",
  "No services found.": "没有符合条件的服务。",
  "Not copied": "未复制",
  "Nothing blocks the bridge's removal.": "现在可以移除此桥接。",
  Remote: "远端",
  "Remote consumers": "远端消费者",
  "Remote listeners": "远端监听者",
  "Remote providers": "远端提供者",
  "Remote side: {server}": "远端：{server}",
  Running: "运行中",
  "Services of {name}": "{name} 的服务",
  "Showing {shown} of {total} services. Filter to find the others.":
    "共 {total} 个服务，仅显示 {shown} 个。可通过筛选查找其余服务。",
  "Showing {shown} of {total}.": "共 {total} 项，仅显示 {shown} 项。",
  Suspended: "已暂停",
  "The bridge cannot be removed yet:": "暂时不能移除此桥接：",
  "There are no bridges. Start with musterctl bridge add.":
    "还没有桥接。请先运行 musterctl bridge add。",
  "Writable side": "可写端",
};

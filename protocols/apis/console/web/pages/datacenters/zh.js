export default {
  Addresses: "地址",
  "Configs here": "本地配置",
  Conflicts: "冲突",
  Connected: "已连接",
  Datacenter: "数据中心",
  Disconnected: "已断开",
  "Exported services": "导出的服务",
  Home: "主数据中心",
  "Homes of namespaces": "命名空间的主数据中心",
  Links: "链路",
  Move: "迁移",
  "Move here": "迁移到此处",
  "Move the home of {namespace} here": "将 {namespace} 的主数据中心迁移到此处",
  "No configs are exported or followed.": "没有导出或跟随任何配置。",
  "Round trip": "往返时间",
  "The home was moved.": "主数据中心已迁移。",
  "There are no links. Start with musterctl federation token.":
    "还没有链路。请先运行 musterctl federation token。",
  "This datacenter": "本数据中心",
  Writable: "可写",
  "{home} stops taking writes, and this datacenter takes them once it has all earlier ones. The link must be up.":
    "{home} 将停止接受写入；本数据中心收到此前的全部写入后开始接受写入。链路必须处于连接状态。",
};

export default {
  "Part of the name": "名称的一部分",
  "Audit record": "审计记录",
  "Claimed address": "请求自报的地址",
  "Connected from": "来源 IP",
  "Download as CSV": "下载 CSV",
  "End time": "结束时间",
  "The file contains the newest {written} records. For older records, choose an earlier end time.":
    "文件只包含最新的 {written} 条记录。如需更早的记录，请选择更早的结束时间。",
  Login: "登录",
  "No records found. The log has changes, logins and denied requests, but no successful reads.":
    "没有找到记录。日志记录变更、登录和被拒绝的请求，不记录成功的读取。",
  Operation: "操作类型",
  Outcome: "结果",
  Read: "读取",
  Denied: "被拒绝",
  Occurrences: "重复次数",
  Request: "请求",
  "Request ID": "请求 ID",
  "Start time": "开始时间",
  "Status code": "状态码",
  Succeeded: "成功",
  "The export is incomplete": "文件不完整",
  "The file was created.": "文件已生成。",
  "Exports up to {most} of the newest matching records, with times in UTC. The commands return JSON, {size} records per pageNo.":
    "符合筛选条件的最新记录，最多 {most} 条，时间为 UTC。命令行以 JSON 返回这些记录，每个 pageNo {size} 条。",
  "Full name": "完整名称",
  "Older records were not searched. Choose an earlier end time to find them.":
    "还有更早的记录未被搜索，选择更早的结束时间即可找到。",
  "Trace ID": "Trace ID",
  Update: "更新",
  "Requests received by all current members. Times are in {zone}.":
    "包含当前所有成员收到的请求。时区：{zone}。",
  "Received by": "接收节点",
  "The member is down.": "该成员已宕机。",
  "The member keeps no audit log (audit.enabled).": "该成员未启用审计日志（audit.enabled）。",
  "The member did not respond, or its release is too old for this search.":
    "该成员没有响应，或其版本过旧，不支持此搜索。",
  "The records of {address} are missing.": "缺少 {address} 的记录。",
  "{address} stopped responding during the export. Try again.":
    "{address} 在导出过程中停止响应，请重试。",
};

export default {
  Actions: "操作",
  "Clients name it in their settings, and it cannot be changed. If it is empty, one is made up.":
    "客户端在配置中使用此 ID，创建后不可修改。不填则自动生成。",
  "Configs in it: {count}": "其中有 {count} 个配置",
  Create: "创建",
  Delete: "删除",
  "Delete the namespace {id}": "删除命名空间 {id}",
  Description: "描述",
  Edit: "编辑",
  "Edit the namespace {id}": "编辑命名空间 {id}",
  "It goes from the lists. Its configs and services are not deleted, and clients still get them.":
    "它将从列表中移除。其中的配置和服务不会被删除，客户端仍可获取。",
  Name: "名称",
  "Namespace ID": "命名空间 ID",
  "New namespace": "新建命名空间",
  Save: "保存",
  "The namespace is changed.": "已修改命名空间。",
  "The namespace is created.": "已创建命名空间。",
  "The namespace is deleted.": "已删除命名空间。",
};

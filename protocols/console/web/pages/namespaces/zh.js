export default {
  Actions: "操作",
  "Clients use this ID in their settings, and it cannot be changed later. Leave it empty to generate one.":
    "客户端在配置中使用此 ID，创建后不可修改。不填则自动生成。",
  "Configs in this namespace: {count}": "其中有 {count} 个配置",
  Create: "创建",
  Delete: "删除",
  "Delete namespace {id}": "删除命名空间 {id}",
  Description: "描述",
  Edit: "编辑",
  "Edit namespace {id}": "编辑命名空间 {id}",
  "The namespace is removed from the lists. Its configs and services are not deleted, and clients can still read them.":
    "它将从列表中移除。其中的配置和服务不会被删除，客户端仍可获取。",
  Name: "名称",
  "Namespace ID": "命名空间 ID",
  "New namespace": "新建命名空间",
  Save: "保存",
  "The namespace was updated.": "已修改命名空间。",
  "The namespace was created.": "已创建命名空间。",
  "The namespace was deleted.": "已删除命名空间。",
};

export default {
  "Clients use this ID in their settings, and it cannot be changed later. Leave it empty to generate one.":
    "客户端在配置中使用此 ID，创建后不可修改。不填则自动生成。",
  "Configs in this namespace: {count}": "其中有 {count} 个配置",
  "Delete namespace {id}": "删除命名空间 {id}",
  "Edit namespace {id}": "编辑命名空间 {id}",
  "Namespace ID": "命名空间 ID",
  "New namespace": "新建命名空间",
  "Production namespace": "生产命名空间",
  "All users see a red mark before they change anything in it. It is stored as {tag} at the start of the description.":
    "所有用户在修改其中内容前都会看到红色标记。该标记以 {tag} 的形式保存在描述的开头。",
  "Namespaces separate the configs and services of environments or teams. The built-in namespace public cannot be edited or marked as production.":
    "命名空间用于隔离不同环境或团队的配置和服务。内置的 public 命名空间不能编辑，也不能标记为生产。",
  "The namespace was updated.": "已修改命名空间。",
  "The namespace was created.": "已创建命名空间。",
  "The namespace was deleted.": "已删除命名空间。",
  "Its configs and services are not deleted, and clients can still read them. While it has any, it is listed as not created.":
    "其中的配置和服务不会被删除，客户端仍可获取。只要仍有数据，它就会显示为“未创建”。",
};

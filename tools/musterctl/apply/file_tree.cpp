#include "tools/musterctl/apply/file_tree.hpp"

#include "actors/node/config_folder/nacos_files.hpp"
#include "tools/musterctl/apply/report.hpp"
#include "tools/musterctl/conflux/client.hpp"

namespace muster::ctl::gitops {

tree_summary read_tree(const std::string& path, const layout& of,
                       const config_folder::config_visitor& visit) {
  auto found = walk_tree(path, of, {.warn = &conflux::print_notice}, visit);
  stop_for(found.faults);
  for (const auto& file : found.ignored)
    if (file.has_parent_path()) // A README at the top needs no remark.
      conflux::print_notice(file.string() + " is ignored: its path is not "
                            + of.text + ", and no options file refers to it");
  if (found.has_config)
    return found;
  // A path that is one level off must not be taken as "delete everything".
  auto fault = path + " has no config; the layout is " + of.text;
  if (const auto& nacos = config_folder::nacos_layout; of.depth != nacos.depth)
    fault.append(". For Nacos configs (")
        .append(nacos.text)
        .append("), add --nacos");
  else
    fault.append(". To remove all configs, delete the last ones by name with "
                 "'musterctl config remove DATA-ID'");
  conflux::refuse(fault);
}

} // namespace muster::ctl::gitops

// musterctl tls …
#include <memory>

#include <CLI/CLI.hpp>

#include "tools/musterctl/commands.hpp"
#include "tools/musterctl/tls/tls_files.hpp"

namespace muster::ctl {

namespace {

result<std::string> init(const tls_request& wanted) {
  auto made = make_tls_files(wanted, system_clock().wall());
  if (!made)
    return made;
  const auto in = wanted.directory.string();
  const auto& node = wanted.nodes.front();
  const auto certificate = in + "/" + node + ".crt";
  const auto key = in + "/" + node + ".key";
  return *made
         + "Keep ca.key off the nodes. For TLS from clients, give them ca.crt, "
           "and start "
         + node + " with:\n  --tls.cert=" + certificate + " --tls.key=" + key
         + "\nFor TLS between members that have no join token, use:\n"
         + "  --cluster.tls.ca=" + in + "/ca.crt"
         + " --cluster.tls.certificate=" + certificate
         + " --cluster.tls.key=" + key + "\n";
}

} // namespace

void add_tls(CLI::App& app, action& chosen) {
  auto* tls = app.add_subcommand("tls", "Create TLS certificates for nodes");
  tls->require_subcommand(1);
  auto* command = tls->add_subcommand(
      "init", "Create a certificate and key for each node, and a CA if none "
              "exists");
  const auto wanted = std::make_shared<tls_request>();
  command->add_option("--dir", wanted->directory, "Directory for the files")
      ->required();
  command
      ->add_option("--node", wanted->nodes,
                   "Comma-separated host names or IP addresses, as in the "
                   "member list")
      ->required()
      ->delimiter(',');
  command->add_option("--days", wanted->days,
                      "Validity of the node certificates (default: 825)");
  command->callback(
      [wanted, &chosen] { chosen = [wanted] { return init(*wanted); }; });
}

} // namespace muster::ctl

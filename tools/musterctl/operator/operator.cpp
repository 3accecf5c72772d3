// musterctl operator
#include <memory>
#include <string>

#include <CLI/CLI.hpp>

#include "tools/musterctl/commands.hpp"
#include "tools/musterctl/operator/run/controller.hpp"

namespace muster::ctl {

void add_operator(CLI::App& app, action& chosen) {
  const auto wanted = std::make_shared<k8s_operator::controller_options>();
  auto& settings = wanted->settings;
  auto* command = app.add_subcommand(
      "operator",
      "Manage the MusterCluster resources of a Kubernetes namespace");
  command
      ->add_option("--image", settings.image,
                   "Image for clusters that do not name one")
      ->required();
  command
      ->add_option("--allow-repository", settings.repositories,
                   "Another image repository that clusters can use; repeatable")
      ->option_text("REPOSITORY");
  command
      ->add_option("--image-pull-secret", settings.pull_secrets,
                   "Secret for pulling the clusters' images; repeatable")
      ->option_text("NAME");
  command
      ->add_option("--cluster-domain", settings.cluster_domain,
                   "DNS domain of Kubernetes (default: cluster.local)")
      ->option_text("DOMAIN");
  command
      ->add_option("--omit-pod-id", settings.omitted_ids,
                   "runAsUser, runAsGroup or fsGroup, if the platform assigns "
                   "it; repeatable")
      ->check(CLI::IsMember({"runAsUser", "runAsGroup", "fsGroup"}))
      ->option_text("FIELD");
  command->add_flag("--allow-pod-templates", settings.allows_pod_templates,
                    "Accept clusters that have a spec.podTemplate");
  auto* account =
      command
          ->add_option("--sync-account", settings.sync_account,
                       "Service account with the permissions for the sync")
          ->option_text("NAME");
  command
      ->add_option("--sync-cluster", settings.sync_cluster,
                   "The cluster that syncs with Kubernetes, with that account")
      ->needs(account)
      ->option_text("NAME");
  command
      ->add_option("--sync-variable", settings.sync_variables,
                   "Environment variable of that cluster; repeatable")
      ->option_text("NAME=VALUE");
  command
      ->add_option("--lease-duration", wanted->lease_seconds,
                   "Time after which another operator takes over (default: 15)")
      ->check(CLI::Range(3U, 3600U))
      ->option_text("SECONDS");
  command->callback([wanted, &chosen] {
    chosen = [wanted]() -> result<std::string> {
      MUSTER_TRY(k8s_operator::run_controller(*wanted));
      return std::string();
    };
  });
}

} // namespace muster::ctl

#include <algorithm>
#include <functional>
#include <iterator>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/base/render_cache.hpp"
#include "actors/node/debug/recorder.hpp"
#include "actors/node/front_ends/backup_dependencies.hpp"
#include "actors/node/front_ends/console_page.hpp"
#include "actors/node/front_ends/front_end.hpp"
#include "actors/node/front_ends/http_settings.hpp"
#include "actors/node/front_ends/module_ports.hpp"
#include "actors/node/front_ends/ready_pods.hpp"
#include "actors/node/front_ends/side_port.hpp"
#include "actors/node/interfaces.hpp"
#include "actors/node/security/strict_routes.hpp"
#include "actors/node/settings/modules.hpp"
#include "protocols/apis/admin/administrators.hpp"
#include "protocols/apis/admin/backup_age.hpp"
#include "protocols/apis/admin/database.hpp"
#include "protocols/apis/admin/debug.hpp"
#include "protocols/apis/admin/health.hpp"
#include "protocols/apis/admin/import.hpp"
#include "protocols/apis/admin/lock_jobs.hpp"
#include "protocols/apis/admin/orphan_cleanup.hpp"
#include "protocols/apis/admin/routes.hpp"
#include "protocols/apis/admin/status.hpp"
#include "protocols/apis/admin/suspension.hpp"
#include "protocols/apis/console/redirects.hpp"
#include "protocols/base/limits/send_budget.hpp"
#include "protocols/frontend/http/server.hpp"
#include "protocols/frontend/store/questions.hpp"

namespace muster {

namespace {

/// Adds Muster's own routes, for both serving and listing. The pointers are
/// null when the routes are only listed. `from` outlives the routes.
void add_own_products(
    std::vector<common::product>& all, const std::string& path,
    const front_end_dependencies* from,
    std::shared_ptr<const admin::backup_parts> backup,
    std::shared_ptr<const admin::debug_dependencies> debugging,
    std::shared_ptr<const console::redirect_dependencies> signpost) {
  all.push_back(admin::import_product());
  all.push_back(admin::http_product());
  all.push_back(admin::backup_product(std::move(backup)));
  all.push_back(admin::resume_product());
  all.push_back(admin::administrators_product());
  admin::add_health(all, from != nullptr ? &from->pool : nullptr, path,
                    from != nullptr ? ready_pods_check(from->chosen)
                                    : admin::outage_check());
  all.push_back(admin::status_product());
  all.push_back(admin::disk_use_product(
      from != nullptr ? from->disk : admin::disk_source()));
  all.push_back(admin::exposure_product(
      from != nullptr ? from->exposure : std::function<std::string()>()));
  all.push_back(admin::database_product(
      from != nullptr ? from->database : admin::database_control()));
  all.push_back(admin::debug_product(std::move(debugging)));
  all.push_back(console::landing_page_product(std::move(signpost)));
}

class main_port final : public front_end {
public:
  explicit main_port(const front_end_dependencies& parts) : parts_(parts) {}

  result<void> open() override {
    const auto& s = parts_.chosen;
    locks_ = admin::start_lock_jobs(parts_.jobs(), *parts_.metrics);
    if (backup_->records_backups)
      backup_age_ = admin::watch_backup_age(parts_.jobs(), s.backup.max_age,
                                            *parts_.metrics);
    if (s.storage.orphan_retention.count() != 0)
      orphans_ = admin::start_orphan_cleanup(
          parts_.jobs(), s.storage.orphan_retention, *parts_.metrics);
    common::topic_handlers questions;
    questions.emplace(
        admin::status_topic,
        admin::status_query_handler(parts_.node, parts_.pool, parts_.metrics));
    questions.emplace(admin::database_topic,
                      admin::database_question_handler(parts_.database));
    for (const auto& each : parts_.modules->enabled) {
      auto tables = each.api->tables();
      std::ranges::move(tables.main, std::back_inserter(products_));
      questions.merge(tables.questions);
    }
    auto without_topic = std::move(questions.at(""));
    questions.erase("");
    parts_.node.serve_questions(std::make_shared<api::question_handler>(
        common::by_topic(std::move(questions), std::move(without_topic))));
    const auto& signpost = parts_.modules->signpost;
    signpost->context_path = s.console.context_path;
    add_own_products(products_, s.server.context_path, &parts_, backup_,
                     debug_dependencies(), signpost);
    if (s.security.is_strict())
      strict_routes_.apply(products_);
    served_ = products_;
    console::add_bookmark_redirects(served_, s.server.context_path, signpost);
    http_ = std::make_unique<http::server>(
        with_other_apis(), parts_.node, parts_.pool, served_, parts_.metrics);
    MUSTER_TRY(http_->start());
    for (const auto& module : parts_.modules->enabled)
      module.api->on_any_http_port({}, http_->make_local_client());
    if (s.console.has_page) {
      console_.open(parts_, products_, console_page(parts_, products_));
      signpost->port = console_.port();
    } else {
      console_.open(parts_, products_);
    }
    mcp_registry_.open(parts_, products_);
    return {};
  }

  std::string where() const override {
    const auto& s = parts_.chosen;
    const auto* how = !s.tls.is_on()    ? "HTTP"
                      : s.tls.plain_too ? "HTTP and HTTPS"
                                        : "HTTPS";
    return std::string(how) + " on " + s.server.address + ":"
           + std::to_string(s.server.port) + s.server.context_path
           + console_.where() + mcp_registry_.where();
  }

  void stop(milliseconds grace) override {
    parts_.node.serve_questions(nullptr);
    recorder_.stop();
    console_.stop(grace / 8);
    mcp_registry_.stop(grace / 8);
    if (http_)
      http_->stop(grace);
    backup_->worker.stop();
    orphans_.reset();
    backup_age_.reset();
    locks_.reset();
  }

private:
  std::shared_ptr<const admin::debug_dependencies> debug_dependencies() {
    auto out = std::make_shared<admin::debug_dependencies>();
    out->admit = frontend::guard_of_all_data(parts_.modules->context);
    out->record = std::bind_front(&debug::recorder::start, &recorder_);
    return out;
  }

  /// Batata's clients expect other APIs on this port too. They stay out of
  /// `products_`, from which the side ports take their routes.
  http::server_settings with_other_apis() {
    const auto& s = parts_.chosen;
    auto out = http_of(parts_);
    for (const auto& each : parts_.modules->enabled) {
      if (!is_on_main_port(*each.spec, s))
        continue;
      auto& routes = modules_.emplace_back(each.api->main_port_routes());
      if (s.security.is_strict() && !each.spec->enforces_strict_mode)
        strict_routes_.apply(routes);
      out.mounted.emplace_back(routes);
    }
    return out;
  }

  const front_end_dependencies parts_;
  const std::shared_ptr<const admin::backup_parts> backup_ =
      backup_dependencies_of(parts_);
  debug::recorder recorder_{[this] { return parts_.metrics->text(); }};
  std::shared_ptr<const void> locks_;
  std::shared_ptr<const void> backup_age_;
  std::shared_ptr<const void> orphans_;
  strict_routes strict_routes_;
  std::vector<common::product> products_;
  std::vector<common::product> served_; ///< those and the redirects
  std::vector<std::vector<common::product>> modules_;
  std::unique_ptr<http::server> http_;
  side_port console_{side_port::for_console(parts_.chosen)};
  side_port mcp_registry_{side_port::for_mcp_registry(parts_.chosen)};
};

} // namespace

std::vector<common::product> main_port_tables() {
  std::vector<common::product> all;
  for (const auto& each : module_entries())
    std::ranges::move(each.make()->tables().main, std::back_inserter(all));
  std::ranges::move(own_main_port_tables(), std::back_inserter(all));
  return all;
}

std::vector<common::product> own_main_port_tables() {
  std::vector<common::product> all;
  add_own_products(all, settings{}.server.context_path, nullptr, {}, {}, {});
  return all;
}

std::shared_ptr<common::send_budget>
make_send_budget(const front_end_dependencies& deps) {
  auto budget =
      std::make_shared<common::send_budget>(deps.chosen.memory.unsent_bytes);
  deps.metrics->add_value(
      "muster_unsent_response_bytes",
      "Memory of responses that wait for their clients, on all ports", "gauge",
      [budget] { return static_cast<double>(budget->in_use()); });
  deps.metrics->add_value(
      "muster_unsent_response_evictions_total",
      "Connections and streams ended because of limits.unsent-responses",
      "counter", [budget] { return static_cast<double>(budget->evictions()); });
  return budget;
}

void add_response_cache_metrics(const front_end_dependencies& deps) {
  deps.metrics->add_value(
      "muster_response_cache_bytes",
      "Memory of what is kept under limits.response-cache-size", "gauge",
      [] { return static_cast<double>(render_cache::total_usage().bytes); });
  deps.metrics->add_value(
      "muster_response_cache_evictions_total",
      "Cache entries dropped because of limits.response-cache-size", "counter",
      [] {
        return static_cast<double>(render_cache::total_usage().evictions);
      });
}

std::unique_ptr<front_end> make_main_port(const front_end_dependencies& deps) {
  return std::make_unique<main_port>(deps);
}

} // namespace muster

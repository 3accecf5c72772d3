#include "protocols/apis/conflux/guards/routes.hpp"

#include <sstream>
#include <utility>

#include "actors/core/base/base64.hpp"
#include "protocols/apis/conflux/access/authorization.hpp"
#include "protocols/apis/conflux/guards/sealer.hpp"
#include "protocols/apis/conflux/http/responses.hpp"
#include "protocols/apis/conflux/operations/request_fields.hpp"

namespace muster::conflux {

namespace {
namespace guard_api {

constexpr milliseconds work_for{2'000};

/// The position at which the next call continues.
struct mark {
  std::uint64_t config = 0;
  std::uint64_t version = 0; ///< in that config; it and newer ones are done
  std::string from;          ///< cursor in the list of configs

  std::string text() const {
    return encode(base64::url, std::to_string(config) + ' '
                                   + std::to_string(version) + ' ' + from);
  }

  static result<mark> of(std::string_view cursor) {
    mark out;
    if (cursor.empty())
      return out;
    std::istringstream in(decode(base64::url, cursor).value_or(""));
    if (!(in >> out.config >> out.version) || in.get() != ' ')
      return fail(
          errc::invalid_argument,
          "invalid \"cursor\"; use the next_cursor of the previous page");
    out.from.assign(std::istreambuf_iterator<char>(in), {});
    return out;
  }
};

struct order {
  pb::Name below;
  std::string to_kek;
  std::string from_kek;
  std::uint32_t limit = 0;
  mark at;
};

result<order> order_of(const json::object& all) {
  MUSTER_TRY(
      extract::check_known_fields(all, " kek_id from_kek_id cursor limit "));
  if (all.contains("id"))
    return fail(errc::invalid_argument, "\"id\" is not supported here; select "
                                        "configs by tenant, app, env and name");
  auto below = extract::name_parts(all);
  MUSTER_TRY(below);
  pb::Read page;
  MUSTER_TRY(extract::page(all, page));
  const auto to = extract::text(all, "kek_id");
  const auto from = extract::text(all, "from_kek_id");
  MUSTER_TRY(to);
  MUSTER_TRY(from);
  auto at = mark::of(extract::text(all, "cursor").value_or(""));
  MUSTER_TRY(at);
  return order{std::move(*below), *to, *from,
               all.contains("limit") ? page.limit() : 1'000, std::move(*at)};
}

/// One call's share of the pass over all versions. A version that fails is
/// reported and skipped, so that the others still get their new key.
class rewrapping {
public:
  rewrapping(const call& by, order what)
      : by_(by), what_(std::move(what)),
        until_(by.node.time().steady() + work_for) {}

  awaitable<result<void>> run() {
    auto& at = what_.at;
    while (!is_over()) {
      pb::Read list;
      *list.mutable_configs_below() = what_.below;
      list.set_from(at.from);
      list.set_limit(1);
      const auto asks = meta();
      const auto page = co_await read(by_.node, asks, std::move(list),
                                      consistency::linearizable);
      MUSTER_CO_TRY(page);
      if (!page->configs().empty()) {
        const auto is_through = co_await visit(page->configs(0));
        MUSTER_CO_TRY(is_through);
        if (!*is_through)
          break;
      }
      at = {0, 0, page->next()};
      is_done_ = at.from.empty();
    }
    co_return result<void>{};
  }

  std::uint64_t rewrapped() const { return rewrapped_; }

  api_response outcome() const {
    json::object out;
    out["success"] = failed_.empty();
    out["rewrapped"] = rewrapped_;
    out["unchanged"] = unchanged_;
    out["failed"] = failed_;
    auto& next = out["pagination"].emplace_object()["next_cursor"];
    if (!is_done_)
      next = what_.at.text();
    if (!failed_.empty()) {
      out["error"] = "Unavailable";
      out["message"] = failed_.front().at("message");
    }
    return {failed_.empty() ? 200U : 503U, std::move(out)};
  }

private:
  api::request_meta meta() const {
    return frontend::with_timeout(by_.node, frontend::store_timeout,
                                  by_.meta.trace);
  }

  bool is_over() const {
    return is_done_ || rewrapped_ + unchanged_ + failed_.size() >= what_.limit
           || by_.node.time().steady() > until_;
  }

  bool is_meant(const pb::Version& version) const {
    const auto& kek = version.envelope().kek();
    return version.has_envelope()
           && (what_.at.version == 0 || version.id() < what_.at.version)
           && (what_.from_kek.empty() || kek == what_.from_kek
               || kek.ends_with(':' + what_.from_kek));
  }

  /// Returns whether all of the config's versions have been processed.
  awaitable<result<bool>> visit(const pb::Config& config) {
    if (std::exchange(what_.at.config, config.id()) != config.id())
      what_.at.version = 0;
    pb::Read list;
    list.set_id(config.id());
    list.set_versions(true);
    do {
      const auto asks = meta();
      const auto page = co_await read(by_.node, asks, list);
      MUSTER_CO_TRY(page);
      for (const auto& version : page->versions()) {
        if (!is_meant(version))
          continue;
        const auto done = co_await renew(config.id(), version);
        if (!done && done.error().code == errc::invalid_argument)
          co_return std::unexpected(done.error());
        count(done, config.id(), version.id());
        if (is_over())
          co_return false;
      }
      list.set_from(page->next());
    } while (!list.from().empty());
    co_return true;
  }

  /// Returns whether the version's key was changed.
  awaitable<result<bool>> renew(std::uint64_t config,
                                const pb::Version& version) {
    auto fresh =
        co_await rewrap(*by_.shared.seals, version.envelope(), what_.to_kek);
    MUSTER_CO_TRY(fresh);
    if (!*fresh)
      co_return false;
    pb::Change asked;
    auto& what = *asked.mutable_rewrap();
    what.set_config(config);
    what.set_version(version.id());
    *what.mutable_envelope() = std::move(**fresh);
    const auto asks = meta();
    const auto done = co_await change(by_.node, asks, std::move(asked));
    if (!done && done.error().code != errc::not_found)
      co_return std::unexpected(done.error());
    co_return done.has_value();
  }

  void count(const result<bool>& done, std::uint64_t config,
             std::uint64_t version) {
    what_.at.version = version;
    if (done)
      ++(*done ? rewrapped_ : unchanged_);
    else
      failed_.emplace_back(json::object{{"config_id", config},
                                        {"version_id", version},
                                        {"message", done.error().message}});
  }

  const call& by_;
  order what_;
  steady_time until_;
  bool is_done_ = false;
  std::uint64_t rewrapped_ = 0;
  std::uint64_t unchanged_ = 0;
  json::array failed_;
};

awaitable<result<api_response>> rewrap_all(const call& by, json::object all) {
  auto what = order_of(all);
  MUSTER_CO_TRY(what);
  const auto below = what->below;
  // This also works for a suspended tenant, so that an old key can be retired.
  MUSTER_CO_TRY(admit(by, act::admin, below, nullptr));
  rewrapping work(by, std::move(*what));
  const auto ended = co_await work.run();
  record_in_audit_log(by, act::admin, below, ended ? nullptr : &ended.error(),
                      "rewrap versions=" + std::to_string(work.rewrapped()));
  MUSTER_CO_TRY(ended);
  co_return work.outcome();
}

constexpr common::route rows[] = {{.verb = http::method::post,
                                   .pattern = "/_config/rewrap",
                                   .needs = audited_in_handler,
                                   .call = &serve<rewrap_all>}};

} // namespace guard_api
} // namespace

common::product rewrap_product(std::shared_ptr<const api_context> shared) {
  return product_of("/api/v1", guard_api::rows, std::move(shared));
}

} // namespace muster::conflux

#include "protocols/apis/nacos/change_requests.hpp"

#include <algorithm>
#include <map>
#include <ranges>
#include <string>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/join.hpp"
#include "actors/core/base/md5.hpp"
#include "actors/core/base/utf8.hpp"
#include "protocols/apis/nacos/clients/survey.hpp"
#include "protocols/apis/nacos/codec/config_choice.hpp"
#include "protocols/apis/nacos/codec/config_form.hpp"
#include "protocols/apis/nacos/codec/config_type.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/codec/resource_name.hpp"
#include "protocols/apis/nacos/configs/capacity.hpp"
#include "protocols/apis/nacos/configs/content_check.hpp"
#include "protocols/apis/nacos/explain_config.hpp"

namespace muster::nacos {

namespace {
namespace requesting {

using frontend::refuse_if;
using pb::changes::Request;
using pb::changes::Target;

key_view key_in(const Target& config) {
  return {config.space(), config.group(), config.name()};
}

common::call_scope scope_in(const common::context& call) {
  return {call.node, call.request.meta};
}

result<void> check_fields(const Request& wanted) {
  const bool deletes = wanted.action() == Request::DELETE;
  MUSTER_TRY(refuse_if(!deletes && wanted.action() != Request::PUBLISH,
                       "a change for a Nacos config publishes or deletes it"));
  MUSTER_TRY(refuse_if(wanted.has_content() == deletes,
                       "a publish needs a content, and a deletion has none"));
  const auto labels = wanted.gray_labels_size();
  MUSTER_TRY(refuse_if(
      labels > 1 || (labels == 1 && !wanted.gray_ips().empty()),
      "a gray version of a Nacos config has either addresses or one label"));
  return refuse_if(!deletes && wanted.gray() && labels == 0
                       && wanted.gray_ips().empty(),
                   "a gray version needs addresses or a label");
}

std::string gray_to_remove(const Request& wanted,
                           const config_snapshot_ptr& stored) {
  if (wanted.gray_labels().empty())
    return frontend::is_for_gray(wanted) ? std::string(beta_gray_name) : "";
  const auto& name = wanted.gray_labels(0);
  const bool is_known =
      stored && std::ranges::any_of(stored->grays, [&name](const auto& gray) {
        return gray->name == name;
      });
  return is_known ? name : tag_gray_name(name);
}

bool is_encrypted(const config_snapshot_ptr& stored) {
  return stored && stored->formal
         && !stored->formal->encrypted_data_key.empty();
}

/// Returns the MD5 that `apply` must find, which it checks only if the config
/// exists.
result<std::string> required_md5(const Request& request,
                                 const config_snapshot_ptr& stored) {
  auto md5 = ascii::lower(ascii::trim_space(request.if_md5()));
  if (request.if_md5().empty())
    return md5;
  MUSTER_TRY(refuse_if(
      md5.size() != 32 || md5.find_first_not_of("0123456789abcdef") != md5.npos,
      "an MD5 has 32 hexadecimal digits"));
  if (!stored || !stored->formal)
    return fail(errc::aborted, "the config does not exist, so it does not have "
                               "that MD5");
  // A request that is repeated after its success changes nothing.
  auto own = plain_md5_hex(request.content());
  return own == std::string_view(stored->formal->md5) ? own : md5;
}

std::string type_for(const Target& config, const Request& wanted,
                     const config_snapshot_ptr& stored) {
  if (!wanted.type().empty())
    return wanted.type() == "yml" ? "yaml" : ascii::lower(wanted.type());
  return stored && stored->formal
             ? stored->formal->type
             : std::string(type_by_extension(config.name()));
}

class namespace_source final : public frontend::change_source {
public:
  namespace_source(const request_rules& rules,
                   std::shared_ptr<const http_parts> parts)
      : rules_(rules), parts_(std::move(parts)) {}

  target::Api api() const override { return target::NACOS; }

  result<void> normalize(target& config) const override {
    checked_names names;
    names.space = config.space();
    names.group = config.group();
    names.data_id = config.name();
    if (auto fault = check_names(names, rules_))
      return fail(errc::invalid_argument, std::move(*fault));
    return refuse_if(!is_utf8(config.group()) || !is_utf8(config.name()),
                     "the config's name must be UTF-8");
  }

  async<bool> may_read(common::context& call,
                       const target& config) const override {
    co_return is_readable(call.request.caller, config_type, key_in(config));
  }

  async<bool> may_publish(common::context& call,
                          const target& config) const override {
    co_return call.request.caller.may(
        access::action::write, resource_name(config_type, key_in(config)));
  }

  async<void> authorize(common::context& call, const target& config,
                        request::Action /*action*/) const override {
    const auto resource = resource_name(config_type, key_in(config));
    if (call.request.caller.may(access::action::write, resource))
      co_return result<void>{};
    co_return fail(errc::permission_denied,
                   "no permission to write " + resource);
  }

  async<pb::Command> command_for(common::context& call, const target& config,
                                 const request& wanted) const override {
    MUSTER_CO_TRY(check_fields(wanted));
    const auto by = scope_in(call);
    const auto stored = co_await common::load_config(by, key_in(config));
    MUSTER_CO_TRY(stored);
    const auto source_ip = to_utf8(call.request.source_ip());
    const auto now = call.node.time().wall();
    if (wanted.action() == request::DELETE)
      co_return *remove_command(key_in(config), gray_to_remove(wanted, *stored),
                                {}, source_ip, now);
    MUSTER_CO_TRY(
        refuse_if(is_encrypted(*stored) && wanted.encrypted_data_key().empty(),
                  "the config is encrypted by its clients, so pass "
                  "the ciphertext with its encryptedDataKey"));
    const auto if_md5 = required_md5(wanted, *stored);
    MUSTER_CO_TRY(if_md5);
    const auto type = type_for(config, wanted, *stored);
    const auto ips = join(wanted.gray_ips(), ",");
    config_form form;
    form.key = key_in(config);
    form.content = wanted.content();
    form.type = type;
    form.cas_md5 = *if_md5;
    form.encrypted_data_key = wanted.encrypted_data_key();
    form.source_ip = source_ip;
    form.beta_ips = ips;
    if (!wanted.gray_labels().empty())
      form.tag = wanted.gray_labels(0);
    if (const auto valid = check_form(form, rules_); !valid)
      co_return fail(errc::invalid_argument, valid.error().text);
    MUSTER_CO_TRY(co_await configs::check_content(by, form, rules_, false));
    MUSTER_CO_TRY(co_await configs::check_size(by, form, rules_.capacity));
    auto out = *publish_command(form, rules_, now);
    // A publish would silently store an unknown type as text.
    MUSTER_CO_TRY(refuse_if(
        !wanted.type().empty() && out.config_publish().type() != type
            && out.gray_publish().type() != type,
        "the type must be text, json, xml, yaml, html, properties or toml"));
    co_return out;
  }

  async<std::vector<std::size_t>>
  count_listeners(common::context& call, const target& config) const override {
    pb::WatchersAsked query;
    *query.mutable_config() = clients::name_of(key_in(config));
    const auto found = co_await clients::survey_all(call, *parts_, query);
    MUSTER_CO_TRY(found);
    std::map<std::string_view, std::size_t> by_address;
    for (const auto& listener : found->all())
      ++by_address[listener.ip()];
    const auto counts = std::views::values(by_address);
    co_return std::vector(counts.begin(), counts.end());
  }

  async<model::outcome> within_quotas(common::context& call,
                                      const target& config,
                                      const writer& write) const override {
    return configs::with_slot(scope_in(call), key_in(config), rules_.capacity,
                              write);
  }

  common::scope client_scope() const override { return common::scope::open; }

  async<std::vector<frontend::delivery>>
  explain(common::context& call, const target& config,
          const frontend::client_description& client) const override {
    return explain_config(call, *parts_, key_in(config), client);
  }

  async<std::vector<frontend::neighbor>>
  find_neighbors(common::context& call, const target& config) const override {
    return nacos::find_neighbors(call, config);
  }

private:
  const request_rules rules_;
  const std::shared_ptr<const http_parts> parts_;
};

} // namespace requesting
} // namespace

std::shared_ptr<const frontend::change_source>
make_change_source(const request_rules& rules,
                   std::shared_ptr<const http_parts> parts) {
  return std::make_shared<requesting::namespace_source>(rules,
                                                        std::move(parts));
}

} // namespace muster::nacos

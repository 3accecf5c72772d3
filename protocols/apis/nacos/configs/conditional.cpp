#include "protocols/apis/nacos/configs/conditional.hpp"

#include "protocols/apis/nacos/configs/capacity.hpp"
#include "protocols/apis/nacos/configs/questions.hpp"
#include "protocols/base/text/digest.hpp"

namespace muster::nacos::configs {

namespace {

/// Without a content, the command deletes the config.
std::shared_ptr<pb::Command> conditional_command(const common::call_scope& by,
                                                 const config_form& form,
                                                 std::uint64_t revision) {
  auto command = std::make_shared<pb::Command>();
  command->set_time_ms(to_unix_ms(by.node.time().wall()));
  auto& write = *command->mutable_config_value();
  set_key(*write.mutable_key(), form.key);
  write.set_user(std::string(form.user));
  write.set_source_ip(std::string(form.source_ip));
  write.set_revision(revision);
  return command;
}

bool changes_only_content(const config_form& form,
                          const pb::ConfigRecord& stored) {
  for (const auto& field : model::detail_fields)
    if (form.details[field] != field.get(stored))
      return false;
  return form.type == stored.type()
         && form.app_name.value_or(stored.app_name()) == stored.app_name()
         && form.tags.value_or(stored.tags()) == stored.tags()
         && form.encrypted_data_key.empty()
         && stored.encrypted_data_key().empty();
}

} // namespace

awaitable<result<model::outcome>>
publish_if_revision(common::call_scope by, config_form form,
                    const request_rules& rules, std::uint64_t revision) {
  const error changed{
      errc::aborted,
      "the config has changed: its revision is not the expected one"};
  if (revision == 0) {
    auto done = co_await publish(by, form, rules, if_present::refuse);
    if (!done && done.error().code == errc::already_exists)
      co_return std::unexpected(changed);
    co_return done;
  }
  const auto found = co_await find(by, form.key);
  MUSTER_CO_TRY(found);
  const auto& stored = *found;
  if (!stored || stored->record.revision() != revision
      || (!form.cas_md5.empty() && form.cas_md5 != stored->record.md5()))
    co_return std::unexpected(changed);
  if (is_enforced(rules.capacity)
      || !changes_only_content(form, stored->record)) {
    form.cas_md5 = stored->record.md5();
    co_return co_await publish(by, form, rules);
  }
  auto command = conditional_command(by, form, revision);
  command->mutable_config_value()->set_content(std::string(form.content));
  command->mutable_config_value()->set_md5(common::md5_hex(form.content));
  co_return co_await common::change_config(by, form.key, std::move(command));
}

awaitable<result<model::outcome>> remove_if_revision(common::call_scope by,
                                                     const config_form& form,
                                                     std::uint64_t revision) {
  return common::change_config(by, form.key,
                               conditional_command(by, form, revision));
}

} // namespace muster::nacos::configs

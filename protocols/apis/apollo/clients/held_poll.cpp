#include "protocols/apis/apollo/clients/held_poll.hpp"

#include <utility>

#include "actors/core/model/apollo/clients/notification_ids.hpp"
#include "actors/core/model/apollo/clients/numbers.hpp"
#include "actors/core/model/apollo/names.hpp"
#include "actors/core/model/apollo/numbers.hpp"
#include "actors/core/model/table.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::apollo {

namespace {

using common::same_letters;
using model::apollo::lower;

/// Any name but the one that every application has may become a public one
/// while a poll is held, so its topic spans all applications.
std::string topic_named(const std::string& env, const std::string& app,
                        const std::string& name) {
  const bool is_own = same_letters(name, model::apollo::default_namespace);
  return lower(key_codec::encode(env, name, is_own ? app : std::string()));
}

/// A snapshot reports keys only: such a notice has no id, and may be anybody's.
std::shared_ptr<const pb::apollo::Notice>
notice_in(const frontend::row_change& change) {
  const auto* row = change.row;
  if (row == nullptr || row->table != model::apollo::notice_table)
    return nullptr;
  auto out = std::make_shared<pb::apollo::Notice>();
  if (row->record && !row->removed && out->ParseFromString(*row->record)) {
    out->set_id(model::apollo::id_for_clients(out->id()));
    return out;
  }
  out->set_id(0);
  out->set_is_public(true);
  auto& at = *out->mutable_place();
  return key_codec::decode(row->key, *at.mutable_app(), *at.mutable_env(),
                           *at.mutable_cluster(), *at.mutable_name())
             ? out
             : nullptr;
}

std::string topic_of_notice(const frontend::row_change& change) {
  const auto what = change.decoded(&notice_in);
  if (!what)
    return {};
  const auto& at = what->place();
  return topic_named(at.env(), at.app(), at.name());
}

} // namespace

held_poll::held_poll(std::shared_ptr<frontend::watch_group> polls,
                     const std::string& env, std::string app,
                     std::string cluster, std::string data_center,
                     std::vector<name> requested)
    : watcher(std::move(polls)), names(std::move(requested)),
      app_(std::move(app)), cluster_(std::move(cluster)),
      data_center_(std::move(data_center)) {
  using frontend::row_selector;
  using model::apollo::home;
  watch(row_selector::whole_table(home, model::apollo::renewal_table));
  const auto all = row_selector::whole_table(home, model::apollo::notice_table);
  for (std::size_t n = 0; n < names.size(); ++n)
    watch(all, &topic_of_notice, topic_named(env, app_, names[n].asked), n);
}

void held_poll::on_change(const frontend::row_change& change, std::size_t of) {
  if (is_notified)
    return;
  if (auto what = change.decoded(&notice_in)) {
    const auto& at = what->place();
    const bool is_read = same_letters(at.app(), app_)
                         || same_letters(at.app(), names[of].public_owner);
    const bool is_tried = same_letters(at.cluster(), cluster_)
                          || same_letters(at.cluster(), data_center_)
                          || at.cluster() == model::apollo::default_cluster;
    if (!is_tried || !(is_read || what->is_public())
        || (what->id() != 0 && what->id() <= names[of].above))
      return;
    if (is_read && what->id() != 0) {
      notice = std::move(what);
      notice_of = of;
    }
  }
  is_notified = true;
  wake();
}

} // namespace muster::apollo

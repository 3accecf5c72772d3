#include "actors/core/model/catalog/documents.hpp"

#include "actors/core/model/catalog/tables.hpp"
#include "actors/core/model/rows.hpp"

namespace muster::model::catalog {

namespace {

bool holds(const state_reader& state, const pb::DocumentChange::Guard& guard) {
  if (guard.has_name()) {
    const auto one =
        document_table::get(state, document_key(guard.kind(), guard.name()));
    return guard.index() == (one ? one->modify_index() : 0);
  }
  const auto newest = index_table::get(state, index_of_documents(guard.kind()));
  return guard.index() == (newest ? newest->index() : 0);
}

void write_document(const apply_step& step,
                    const pb::DocumentChange::Write& what) {
  const auto key = document_key(what.kind(), what.name());
  const auto was = document_table::get(step.state, key);
  if (what.has_body()) {
    if (was && was->body() == what.body() && was->session() == what.session())
      return;
    pb::DocumentRecord record;
    record.set_body(what.body());
    record.set_session(what.session());
    record.set_create_index(was ? was->create_index() : step.index.value);
    record.set_modify_index(step.index.value);
    document_table::put(step.state, key, record, was);
  } else if (was) {
    document_table::erase(step.state, key, *was);
  } else {
    return;
  }
  touch_kind_of(step, key);
}

} // namespace

void touch_kind_of(const apply_step& step, std::string_view key) {
  touch(step, index_of_documents(key.substr(0, key.find('/'))));
}

applied change_documents(const apply_step& step,
                         const pb::DocumentChange& change) {
  for (const auto& guard : change.guards())
    if (!holds(step.state, guard))
      return step.refuse(errc::aborted,
                         guard.kind()
                             + " was modified concurrently; try again");
  for (const auto& each : change.writes())
    if (!each.session().empty()
        && !step.state.get(session_table::id, each.session()))
      return step.refuse(errc::failed_precondition,
                         "invalid session \"" + each.session() + '"');
  for (const auto& each : change.writes())
    write_document(step, each);
  return step.done(0, false);
}

void erase_documents_of(const apply_step& step, const std::string& session) {
  for (const auto& key : values_below(step.state, documents_by_session::id,
                                      key_codec::encode(session))) {
    document_table::erase(step.state, key);
    touch_kind_of(step, key);
  }
}

} // namespace muster::model::catalog

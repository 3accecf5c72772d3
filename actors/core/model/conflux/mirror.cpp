#include "actors/core/model/conflux/mirror.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "actors/core/base/join.hpp"
#include "actors/core/base/md5.hpp"
#include "actors/core/base/percent.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/config/choose.hpp"
#include "actors/core/model/config/managed_write.hpp"
#include "actors/core/model/config/records.hpp"
#include "actors/core/model/conflux/adapter.hpp"
#include "actors/core/model/conflux/rules.hpp"
#include "actors/core/model/conflux/tables.hpp"
#include "actors/core/model/federation/namespace_home.hpp"

namespace muster::model {

namespace releases {

std::string gray_name(std::uint32_t place) {
  static_assert(rules_max < 100);
  return (place < 9 ? "conflux-0" : "conflux-") + std::to_string(place + 1);
}

namespace {

using cx::Mirror;
using mirror_domain = release_mirror_domain;

// -- from releases to commands ------------------------------------------------

/// Returns the default rule first, so that no canary uses up its size budget,
/// and then the rules that take precedence over it, in order.
std::vector<const cx::Rule*> rules_in_force(const cx::Config& row) {
  std::vector<const cx::Rule*> out(row.rules().pointer_begin(),
                                   row.rules().pointer_end());
  std::ranges::stable_sort(out, std::ranges::greater{}, &cx::Rule::priority);
  const auto last = std::ranges::find(out, 0, &cx::Rule::labels_size);
  if (last != out.end()) {
    out.erase(last + 1, out.end());
    std::rotate(out.begin(), out.end() - 1, out.end());
  }
  return out;
}

std::string expression_of(const cx::Rule& rule) {
  return join(rule.labels(), "&&", [](const auto& label) {
    return label.name() + "=" + percent_encode(label.value());
  });
}

const char* why_withheld(const cx::Version& row, std::size_t room) {
  if (row.has_envelope())
    return " is encrypted";
  if (row.content().find_first_not_of(" \t\r\n") == std::string::npos)
    return " is blank";
  if (!is_utf8(row.content()))
    return " is not UTF-8";
  return row.content().size() > room ? " is too much beside the others"
                                     : nullptr;
}

void take_text(cx::Version row, Mirror::Text& into) {
  into.set_md5(plain_md5_hex(row.content()));
  into.set_content(std::move(*row.mutable_content()));
  into.set_type(row.format() == "ini" ? "text" : row.format());
}

void add_rules(const state_reader& state, const cx::Config& row, Mirror& out) {
  auto room = mirror_domain::contents_bytes_max;
  for (const auto* rule : rules_in_force(row)) {
    auto version = with_content(state, row.id(), rule->version());
    if (!version)
      corrupt("a rule leads to no version");
    auto* gray = rule->labels().empty() ? nullptr : out.add_grays();
    if (gray) {
      gray->set_expression(expression_of(*rule));
      gray->set_priority(rule->priority());
    }
    if (const auto* why = why_withheld(*version, room)) {
      out.set_note("version " + std::to_string(rule->version()) + why);
      continue;
    }
    room -= version->content().size();
    take_text(std::move(*version),
              gray ? *gray->mutable_text() : *out.mutable_formal());
  }
}

/// A candidate that Nacos clients cannot read leaves them with the default.
void add_overlay(const state_reader& state, const cx::Config& row,
                 Mirror& out) {
  const auto overlay = overlay_of(state, row);
  if (!overlay || !out.has_formal())
    return;
  auto version = versions::parse(overlay->candidate());
  const auto room = mirror_domain::contents_bytes_max;
  if (why_withheld(version, room - std::min(room, out.ByteSizeLong())))
    return;
  auto& copy = *out.mutable_overlay();
  copy.set_selection(overlay->selection());
  copy.set_time_ms(version.created_ms());
  Mirror::Text text;
  take_text(std::move(version), text);
  copy.set_candidate(std::move(*text.mutable_content()));
  copy.set_md5(text.md5());
  copy.set_type(text.type());
}

Mirror mirror_of(const state_reader& state, const cx::Release& owed) {
  Mirror out;
  const auto& name = owed.name();
  out.set_tenant(name.tenant());
  out.set_app(name.app());
  out.set_env(name.env());
  out.set_name(name.name());
  out.set_revision(owed.revision());
  out.set_actor(owed.actor());
  if (const auto row = configs::get(state, key_of(name))) {
    add_rules(state, *row, out);
    add_overlay(state, *row, out);
  } else {
    out.set_is_deleted(true);
  }
  // One more place than is filled, because most changes drop at most one rule.
  out.set_gray_places(
      static_cast<std::uint32_t>(std::min(out.grays_size() + 1, rules_max)));
  return out;
}

void list_blocked(const state_reader& state, cx::Mirrors& out) {
  for (const auto& home : federated::all_homes(state)) {
    const auto has_rows = [&](table_id in) {
      return !read_page(state, in, encode(home.space), {}, 1).rows.empty();
    };
    if (home.takes_writes
        || (!has_rows(configs::id) && !has_rows(unmirrored::id)))
      continue;
    auto& one = *out.add_blocked();
    one.set_tenant(home.space);
    one.set_home(home.other_datacenter);
    one.set_revision(home.revision);
  }
}

// -- from commands to configs -------------------------------------------------

template <class Command>
Command with_text(const Mirror::Text& text) {
  Command out;
  out.set_content(text.content());
  out.set_md5(text.md5());
  out.set_type(text.type());
  return out;
}

void set_gray(const state_reader& state, const Mirror& mirror,
              std::uint32_t place, managed_write& write) {
  const auto name = gray_name(place);
  if (std::cmp_greater_equal(place, mirror.grays_size())) {
    pb::GrayRemove gone;
    gone.set_name(name);
    return write.run(std::move(gone));
  }
  const auto& gray = mirror.grays(static_cast<int>(place));
  auto is = with_text<pb::GrayPublish>(gray.text());
  is.set_name(name);
  is.set_rule_type(std::string(gray.has_text() ? config::release_rule
                                               : config::withheld_rule));
  is.set_rule_version("1.0.0");
  is.set_expression(gray.expression());
  is.set_priority(gray.priority());
  is.set_max_versions(rules_max);
  const auto was = gray_table::get(state, gray_key(write.key(), name));
  if (!was || was->content() != is.content() || was->type() != is.type()
      || was->rule_type() != is.rule_type()
      || was->expression() != is.expression()
      || was->priority() != is.priority())
    write.run(std::move(is));
}

applied write_mirror(const apply_step& step, const Mirror& mirror) {
  managed_write write(step, conflux_manager, nacos_key(mirror), mirror.actor());
  for (auto place = mirror.gray_places(); place-- > 0;)
    set_gray(step.state, mirror, place, write);
  if (mirror.has_formal())
    write.publish(with_text<pb::ConfigPublish>(mirror.formal()));
  else
    write.run(pb::ConfigRemove{});
  write.copy_overlay(mirror.overlay());
  auto out = write.finish(!mirror.is_deleted());
  out.result.data = mirror.note();
  return out;
}

applied done_with(const apply_step& step, std::string note) {
  auto out = step.done(0, false);
  out.result.data = std::move(note);
  return out;
}

} // namespace

} // namespace releases

std::uint32_t
release_mirror_domain::command_set_of(const pb::conflux::Mirror& mirror) {
  if (mirror.has_overlay())
    return overlay_command_set;
  return mirror.takes_over() ? takeover_command_set : command_set;
}

result<void> release_mirror_domain::check(const pb::conflux::Mirror& mirror) {
  pb::conflux::Name name;
  name.set_tenant(mirror.tenant());
  name.set_app(mirror.app());
  name.set_env(mirror.env());
  name.set_name(mirror.name());
  // These are stored in fields that cannot be parsed unless they are UTF-8.
  const auto is_text = [](const pb::conflux::Mirror::Text& text) {
    return is_utf8(text.md5()) && is_utf8(text.type());
  };
  const auto is_gray = [&is_text](const pb::conflux::Mirror::Gray& gray) {
    return is_utf8(gray.expression()) && is_text(gray.text());
  };
  if (!is_utf8(mirror.actor()) || !is_text(mirror.formal())
      || !std::all_of(mirror.grays().begin(), mirror.grays().end(), is_gray))
    return fail(errc::invalid_argument,
                "the Nacos mirror contains text that is not UTF-8");
  if (std::cmp_greater(mirror.gray_places(), releases::rules_max)
      || std::cmp_greater(mirror.grays_size(), mirror.gray_places()))
    return fail(errc::invalid_argument,
                "the Nacos mirror has too many gray versions");
  return releases::check_name(name);
}

applied release_mirror_domain::apply(const apply_step& step,
                                     const pb::conflux::Mirror& mirror) {
  using releases::done_with;
  const auto name = releases::nacos_key(mirror);
  if (const auto* why = why_unnameable(name))
    return done_with(step, why);
  managed_write write(step, conflux_manager, name, mirror.actor());
  if (write.is_late(mirror.revision()))
    return done_with(step, {});
  const bool is_foreign = write.is_foreign(mirror.takes_over());
  if (!is_foreign
      && count_grays(step.state, write.key()) > mirror.gray_places())
    return step.refuse(
        errc::out_of_range,
        "the Nacos config has more gray versions than this update can replace");
  write.note(mirror.revision());
  if (is_foreign)
    return done_with(step, releases::name_is_taken);

  const auto update = [&mirror](const apply_step& draft) {
    return releases::write_mirror(draft, mirror);
  };
  auto out = copy_if_allowed(step, name, update);
  return out ? std::move(*out) : done_with(step, out.error().message);
}

void release_mirror_domain::query(const state_reader& state,
                                  const pb::conflux::MirrorsRead& request,
                                  pb::conflux::Mirrors& output) {
  using releases::unmirrored;
  if (request.blocked())
    return releases::list_blocked(state, output);
  const auto owed = unmirrored::read(state, {}, request.from(), page_rows_max);
  output.set_next(owed.next);
  std::size_t bytes = 0;
  for (const auto& [key, row] : owed.rows) {
    if (bytes >= page_bytes_max)
      return output.set_next(key);
    const auto home = federated::home_of(state, row.name().tenant());
    if (home && !home->takes_writes) {
      // This sorts after all keys of the tenant.
      auto next = key_codec::encode(row.name().tenant());
      ++next.back();
      return output.set_next(next);
    }
    auto& mirror = *output.add_mirrors() = releases::mirror_of(state, row);
    mirror.set_takes_over(home && !mirror.is_deleted());
    bytes += mirror.ByteSizeLong();
  }
}

} // namespace muster::model

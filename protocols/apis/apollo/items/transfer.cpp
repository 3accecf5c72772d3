#include <algorithm>
#include <array>
#include <map>
#include <memory>
#include <utility>

#include "actors/core/base/utc_text.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/model/apollo/editing.hpp"
#include "protocols/apis/apollo/items/archive.hpp"
#include "protocols/apis/apollo/items/routes.hpp"
#include "protocols/apis/apollo/items/steps.hpp"
#include "protocols/apis/apollo/lists.hpp"
#include "protocols/base/formats/zip.hpp"
#include "protocols/base/http/multipart.hpp"

namespace muster::apollo {

namespace {
namespace transfer_api {

using namespace itemwork;
using ap::items::Import;
using Walk = Read::Walk;

/// An upload can also carry its parameters in the form.
std::vector<std::string> envs_asked(call& in) {
  const auto words = split_comma_list(in.request.params().get("envs"));
  in.require(!words.empty(), "envs is required");
  std::vector<std::string> envs;
  for (const auto& word : words) {
    auto env = in.env(word);
    if (!in.fault() && std::ranges::find(envs, env) == envs.end())
      envs.push_back(std::move(env));
  }
  return envs;
}

/// `name` is built from validated names, which need no escaping.
step download(std::string name, const char* type,
              std::function<result<std::string>()> make) {
  return worker_step<std::string>(
      std::move(make),
      [type, file = std::move(name)](call&, std::string& bytes) {
        auto out = http::reply(200, type, std::move(bytes));
        out.headers.emplace_back("Content-Disposition",
                                 "attachment;filename=" + file);
        out.headers.emplace_back("X-Content-Type-Options", "nosniff");
        return out;
      });
}

step export_items(call& in) {
  auto what = read_of(in);
  what.mutable_items()->set_size(~0U);
  return lookup<domain>(what, [](call&, const Found& found) {
    ap::items::Filled filled;
    *filled.mutable_items() = found.items();
    return download(file_name_of(found.place().name()),
                    "application/octet-stream",
                    [all = std::move(filled)] { return items_file(all); });
  });
}

struct exporting {
  Read next;
  std::string name; ///< the archive's name, before the timestamp
  std::vector<Piece> pieces;
  std::size_t bytes = 0;
};

/// `2024_0131_10_30_00`
std::string time_in_name(call& in) {
  auto text = utc_text(to_unix_ms(in.node.time().wall())).substr(0, 19);
  text.erase(7, 1);
  std::ranges::replace_if(
      text, [](char c) { return c < '0' || c > '9'; }, '_');
  return text;
}

step export_on(const std::shared_ptr<exporting>& job) {
  return lookup<domain>(job->next, [job](call& in, const Found& found) -> step {
    const common::zip_limits most;
    job->bytes += found.ByteSizeLong();
    job->pieces.insert(job->pieces.end(), found.pieces().begin(),
                       found.pieces().end());
    if (job->bytes > most.bytes_max || job->pieces.size() > most.entries_max)
      return fail(errc::invalid_argument,
                  "too much data for one archive; export fewer environments, "
                  "or one cluster at a time");
    auto& walk = *job->next.mutable_walk();
    walk.set_from(found.next());
    if (!found.next().empty())
      return export_on(job);
    if (walk.table() != Walk::NAMESPACES) {
      walk.set_table(static_cast<Walk::Table>(walk.table() + 1));
      return export_on(job);
    }
    return download(job->name + time_in_name(in) + ".zip", "application/zip",
                    [job] { return write_archive(job->pieces); });
  });
}

step export_all(call& in) {
  const auto job = std::make_shared<exporting>();
  job->name = "apollo_config_export_";
  for (auto& env : envs_asked(in))
    job->next.mutable_walk()->add_envs(std::move(env));
  return export_on(job);
}

step export_cluster(call& in) {
  const auto job = std::make_shared<exporting>();
  job->name =
      in.place.app() + "+" + in.place.env() + "+" + in.place.cluster() + "+";
  *job->next.mutable_place() = in.place;
  job->next.mutable_walk()->set_table(Walk::NAMESPACES);
  job->next.mutable_walk()->add_envs(in.place.env());
  return export_on(job);
}

/// All steps are validated before the first is applied.
struct importing {
  ap::Author by;
  std::vector<Import> steps;
  std::size_t tried = 0, taken = 0;
  std::size_t files = 0; ///< in the applied steps
  std::vector<std::string> left;
};

/// Splits the import into steps of about 1 MiB, because each blocks the
/// partition.
result<importing> steps_of(result<archive> read, const Import& rules) {
  MUSTER_TRY(read);
  constexpr std::size_t step_bytes = std::size_t{1} << 20U;
  constexpr std::size_t item_bytes = 128;
  importing out;
  out.left = std::move(read->left);
  std::size_t bytes = 0;
  for (auto& piece : read->pieces) {
    const auto own = piece.ByteSizeLong();
    if (own > 2 * model::apollo::namespace_bytes_max)
      return model::apollo::refuse(
          piece.file() + ": the file exceeds the size limit of a namespace");
    const auto cost =
        own
        + item_bytes * static_cast<std::size_t>(piece.filled().items_size());
    if (out.steps.empty() || bytes + cost > step_bytes
        || out.steps.back().pieces_size() == domain::pieces_max) {
      out.steps.push_back(rules);
      bytes = 0;
    }
    bytes += cost;
    *out.steps.back().add_pieces() = std::move(piece);
  }
  return out;
}

error broken_off(const importing& job, error why) {
  if (job.taken > 0)
    why.message =
        "the import stopped at " + job.steps[job.taken].pieces(0).file()
        + ", after " + std::to_string(job.files)
        + " files were imported; you can safely run it again. " + why.message;
  return why;
}

step import_on(const std::shared_ptr<importing>& job) {
  if (job->tried < job->steps.size()) {
    Read what;
    auto& trial = *what.mutable_trial();
    *trial.mutable_by() = job->by;
    trial.set_continues(job->tried > 0);
    *trial.mutable_bring() = job->steps[job->tried++];
    return lookup<domain>(
        what, [job](call&, const Found&) { return import_on(job); });
  }
  if (job->taken == job->steps.size())
    return ok(json::object{
        {"imported", job->files},
        {"skipped", json::array(job->left.begin(), job->left.end())}});
  Change what;
  *what.mutable_by() = job->by;
  *what.mutable_bring() = job->steps[job->taken];
  return change_step(domain::number, what.SerializeAsString(),
                     [job](call&, const result<std::string>& bytes) -> step {
                       const auto done = parsed<domain::changed>(bytes);
                       if (!done)
                         return std::unexpected(broken_off(*job, done.error()));
                       job->left.insert(job->left.end(), done->left().begin(),
                                        done->left().end());
                       job->files += static_cast<std::size_t>(
                           job->steps[job->taken++].pieces_size()
                           - done->left_size());
                       return import_on(job);
                     });
}

step import_upload(call& in, Import rules,
                   std::function<result<archive>(std::string_view)> unpack) {
  auto author = in.author();
  return worker_step<importing>(
      [type = in.request.header("Content-Type"), body = in.request.body,
       how = std::move(rules),
       open = std::move(unpack)]() -> result<importing> {
        const auto file = common::find_part(type, body, "file");
        if (!file)
          return model::apollo::refuse(
              "the body must be multipart/form-data with a part named file");
        if (file->empty())
          return model::apollo::refuse("The file is empty.");
        return steps_of(open(*file), how);
      },
      [by = std::move(author)](call&, importing& job) {
        job.by = by;
        return import_on(std::make_shared<importing>(std::move(job)));
      });
}

Import rules_asked(call& in) {
  const auto action = in.request.params().get("conflictAction");
  in.require(action.empty() || action == "ignore" || action == "cover",
             "ConflictAction is incorrect.");
  Import rules;
  rules.set_covers(action == "cover");
  return rules;
}

step import_all(call& in) {
  auto rules = rules_asked(in);
  auto asked = envs_asked(in);
  rules.mutable_envs()->Add(asked.begin(), asked.end());
  return import_upload(in, std::move(rules),
                       [envs = std::move(asked)](std::string_view zip) {
                         return read_archive(zip, envs);
                       });
}

step import_cluster(call& in) {
  return import_upload(in, rules_asked(in),
                       [cluster = in.place](std::string_view zip) {
                         return read_archive(zip, cluster);
                       });
}

step import_items(call& in) {
  Import rules;
  rules.set_covers(true);
  auto next = import_upload(
      in, std::move(rules),
      [place = in.place](std::string_view text) -> result<archive> {
        auto piece = read_items_file(place, text);
        if (!piece)
          return model::apollo::refuse("the file: " + piece.error().message);
        piece->set_file("the file");
        archive out;
        out.pieces.push_back(std::move(*piece));
        return out;
      });
  // Permission to modify a namespace does not allow creating it.
  auto exists = read_of(in);
  exists.mutable_lock();
  return lookup<domain>(
      exists, [then = std::move(next)](call&, const Found&) { return then; });
}

struct searching {
  Read next;
  json::array hits;
  std::map<std::string, std::uint64_t> hits_in_env;
  std::size_t bytes = 0, pages = 0;
  std::string cut; ///< why the results are incomplete
};

void take_hits(searching& job, const Found& found) {
  auto& envs = *job.next.mutable_walk()->mutable_envs();
  for (const auto& piece : found.pieces()) {
    const auto& place = piece.filled().place();
    for (const auto& item : piece.filled().items()) {
      if (++job.hits_in_env[place.env()] > found.hits_max()) {
        envs.erase(std::remove(envs.begin(), envs.end(), place.env()),
                   envs.end());
        job.cut = "In " + place.env() + " more than "
                  + std::to_string(found.hits_max()) + " items were found.";
        break;
      }
      job.bytes += item.ByteSizeLong();
      job.hits.push_back(json::object{{"appId", place.app()},
                                      {"envName", place.env()},
                                      {"clusterName", place.cluster()},
                                      {"namespaceName", place.name()},
                                      {"key", item.key()},
                                      {"value", item.value()}});
    }
  }
}

step search_on(const std::shared_ptr<searching>& job) {
  return lookup<domain>(job->next, [job](call&, const Found& found) -> step {
    constexpr std::size_t pages_max = 500;
    take_hits(*job, found);
    if (!found.next().empty() && !job->next.walk().envs().empty()) {
      job->next.mutable_walk()->set_from(found.next());
      if (++job->pages < pages_max && job->bytes < body_bytes_max)
        return search_on(job);
      job->cut = "The search stopped before it had seen all namespaces.";
    }
    json::object out{{"code", 200},
                     {"hasMoreData", !job->cut.empty()},
                     {"message", job->cut.empty() ? "OK" : job->cut}};
    out["body"] = std::move(job->hits);
    return ok(std::move(out));
  });
}

step search_items(call& in) {
  const auto job = std::make_shared<searching>();
  auto& walk = *job->next.mutable_walk();
  walk.set_table(Walk::NAMESPACES);
  walk.mutable_envs()->Add(in.shared.envs.begin(), in.shared.envs.end());
  walk.set_in_key(to_utf8(in.query("key")));
  walk.set_in_value(to_utf8(in.query("value")));
  in.require(
      !walk.in_key().empty() || !walk.in_value().empty(),
      "Please enter at least one search criterion in either key or value.");
  // Matching time grows with the product of both lengths.
  in.require(std::max(walk.in_key().size(), walk.in_value().size()) <= 256,
             "key and value must be at most 256 bytes each");
  return search_on(job);
}

template <operation& What, right Wanted>
constexpr common::route get(std::string_view pattern) {
  return row<What, Wanted, audience::people>(http::method::get, pattern);
}

template <operation& What, right Wanted>
constexpr common::route upload(std::string_view pattern) {
  return row<What, Wanted, audience::people, body_is::anything>(
      http::method::post, pattern, std::size_t{32} << 20U);
}

constexpr std::array rows{
    get<export_items, right::read>(APOLLO_APP_NAMESPACE "/items/export"),
    upload<import_items, right::modify>(APOLLO_APP_NAMESPACE "/items/import"),
    get<export_cluster, right::app_admin>(APOLLO_APP_CLUSTER "/export"),
    upload<import_cluster, right::app_admin>(APOLLO_APP_CLUSTER "/import"),
    get<export_all, right::super_admin>(APOLLO_V1 "/configs/export"),
    upload<import_all, right::super_admin>(APOLLO_V1 "/configs/import"),
    upload<import_all, right::super_admin>(APOLLO_V1 "/import"),
    get<search_items, right::super_admin>(
        APOLLO_V1 "/global-search/item-info/by-key-or-value"),
};

} // namespace transfer_api
} // namespace

std::span<const common::route> transfer_routes() {
  return transfer_api::rows;
}

} // namespace muster::apollo

#include "protocols/apis/k8s/rules/configs.hpp"

#include <set>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/base64.hpp"
#include "actors/core/base/hash.hpp"
#include "actors/core/base/md5.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/config/type_of_name.hpp"
#include "protocols/apis/k8s/rules/exports.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::k8s {

namespace {

constexpr std::string_view sync_annotation = "muster.io/sync";
constexpr std::string_view configs_annotation = "muster.io/configs";
constexpr std::string_view keys_annotation = "muster.io/projected-keys";
/// Clients decrypt such a config with a key that is stored beside it.
constexpr std::string_view cipher_prefix = "cipher-";
constexpr std::size_t projected_keys_max = 100;
constexpr std::size_t key_bytes_max = 253;

const char* why_not_imported(const sync_rules& rules, std::string_view key,
                             std::string_view content) {
  if (key.starts_with(cipher_prefix))
    return "names an encrypted config";
  if (common::blank(content))
    return "is blank";
  return content.size() > rules.config_bytes_max
             ? "is larger than the limit for a config"
             : nullptr;
}

} // namespace

std::optional<config_map_object> read_config_map(const json::value& from) {
  if (!value_at(from, {"metadata", "labels", project_label}).is_null())
    return std::nullopt;
  config_map_object out{texts_at(from, {"metadata", "annotations"}), {}};
  std::erase_if(out.annotations, [](const auto& one) {
    return !one.first.starts_with("muster.io/");
  });
  if (out.annotations.contains(sync_annotation))
    out.data = texts_at(from, {"data"});
  return out;
}

result<imported_configs> configs_of(const sync_rules& rules,
                                    const std::string& id,
                                    const config_map_object& from) {
  imported_configs out;
  const auto selected = flag_from(from.annotations, sync_annotation, false);
  MUSTER_TRY(selected);
  if (!*selected)
    return out;
  const auto target = config_target(rules, namespace_in(id), from.annotations);
  MUSTER_TRY(target);
  for (const auto& [key, content] : from.data) {
    auto& one = out.configs.emplace_back();
    one.mutable_key()->set_namespace_id(target->space);
    one.mutable_key()->set_group(target->group);
    one.mutable_key()->set_data_id(key);
    one.set_object(id);
    if (const auto* why = why_not_imported(rules, key, content)) {
      out.problems.push_back("the key " + key + " is not imported, because it "
                             + why);
      continue;
    }
    one.set_content(content);
    one.set_md5(plain_md5_hex(content));
    one.set_type(config::type_of_name(key));
    one.set_owner("the ConfigMap " + id + " in the cluster " + rules.cluster);
    one.set_digest(stable_hash(one.md5() + id));
  }
  return out;
}

result<projection> projection_of(const sync_rules& rules,
                                 const json::value& object) {
  const auto annotations = texts_at(object, {"metadata", "annotations"});
  const auto target = config_target(
      rules, text_at(object, {"metadata", "namespace"}), annotations);
  MUSTER_TRY(target);
  const auto invalid = [](std::string_view why) {
    return fail(errc::invalid_argument, "the annotation "
                                            + std::string(configs_annotation)
                                            + ' ' + std::string(why));
  };
  projection out;
  for (auto rest : parts_of(label_of(annotations, configs_annotation), ",\n")) {
    const auto key = common::trim(take_until(rest, '='));
    const auto data_id = rest.empty() ? key : common::trim(rest);
    if (key.empty() || key.size() > key_bytes_max || key == "."
        || key.starts_with("..") || !ascii::is_made_of(key, "-._")
        || data_id.size() > key_bytes_max
        || !ascii::is_made_of(data_id, "-._:"))
      return invalid("must list DATA_ID or KEY=DATA_ID, and a key has only "
                     "letters, digits and -._");
    if (data_id.starts_with(cipher_prefix))
      return invalid("names an encrypted config, which only an SDK can read");
    out[std::string(key)] = {target->space, target->group,
                             std::string(data_id)};
    if (out.size() > projected_keys_max)
      return invalid("lists more than 100 configs");
  }
  if (!annotations.contains(configs_annotation))
    return invalid("is missing");
  return out;
}

projection_plan plan_projection(const json::value& object, bool is_secret,
                                const projection& requested,
                                const label_map& contents) {
  projection_plan out;
  const auto listed =
      parts_of(text_at(object, {"metadata", "annotations", keys_annotation}));
  const std::set<std::string_view> own(listed.begin(), listed.end());
  json::object data;
  for (const auto key : own)
    data[key] = nullptr;
  std::string keys;
  for (const auto& [key, config] : requested) {
    const auto content = contents.find(key);
    const auto* why =
        content == contents.end() ? "does not exist"
        : !own.contains(key) && !value_at(object, {"data", key}).is_null()
            ? "would replace a key that Muster did not add"
        : !is_secret && !is_utf8(content->second) ? "is not UTF-8"
                                                  : nullptr;
    if (why != nullptr) {
      out.problems.push_back("the config " + text_of(config) + ' ' + why);
      continue;
    }
    data[key] =
        is_secret ? encode(base64::plain, content->second) : content->second;
    keys.append(out.keys++ == 0 ? "" : ",").append(key);
  }
  json::object patch{
      {"metadata",
       json::object{{"annotations", json::object{{keys_annotation, keys}}}}},
      {"data", std::move(data)}};
  if (!satisfies(object, patch))
    out.request = patch_request(
        "/api/v1/namespaces/"
            + std::string(text_at(object, {"metadata", "namespace"}))
            + (is_secret ? "/secrets/" : "/configmaps/")
            + std::string(text_at(object, {"metadata", "name"})),
        object, std::move(patch));
  return out;
}

} // namespace muster::k8s

#pragma once

#include <array>
#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <tuple>

#include "muster/command.pb.h"
#include "muster/record.pb.h"

/// The metadata of a Nacos config: what its author sets besides the content,
/// its type and its key. Whatever copies or compares it uses this table. See
/// "Add a field to a config" in the README of the model.
namespace muster::model {

class config_field {
public:
  struct description {
    std::string_view name; ///< in Muster's messages
    std::string_view nacos_name;
    std::string_view sql_column;
    std::size_t length_max = 0; ///< in Java's characters; 0: checked elsewhere
  };

  /// Both functions must accept each message that has the metadata.
  template <class Get, class Edit>
  constexpr config_field(description names, Get get, Edit edit)
      : about(names), access_({get, edit}, {get, edit}, {get, edit}) {}

  template <class Message>
  const std::string& get(const Message& from) const {
    return std::get<accessor<Message>>(access_).get(from);
  }
  /// In a publish, this also marks the field as sent.
  template <class Message>
  std::string& edit(Message& in) const {
    return *std::get<accessor<Message>>(access_).edit(in);
  }

  description about;

private:
  template <class Message>
  struct accessor {
    const std::string& (*get)(const Message&);
    std::string* (*edit)(Message&);
  };

  std::tuple<accessor<pb::ConfigRecord>, accessor<pb::HistoryRecord>,
             accessor<pb::ConfigPublish>>
      access_;
};

#define MUSTER_CONFIG_FIELD(name, ...)                                         \
  config_field(                                                                \
      {#name, __VA_ARGS__},                                                    \
      [](const auto& from) -> const std::string& { return from.name(); },      \
      [](auto& in) { return in.mutable_##name(); })

inline constexpr std::array config_fields{
    MUSTER_CONFIG_FIELD(app_name, "appName", "app_name"),
    MUSTER_CONFIG_FIELD(tags, "configTags", "config_tags"),
    MUSTER_CONFIG_FIELD(description, "desc", "c_desc", 128),
    MUSTER_CONFIG_FIELD(usage, "use", "c_use", 32),
    MUSTER_CONFIG_FIELD(effect, "effect", "effect", 32),
    MUSTER_CONFIG_FIELD(schema, "schema", "c_schema", 32'768)};

#undef MUSTER_CONFIG_FIELD

/// Every publish replaces these. The application and the tags are kept unless
/// they are sent, and Nacos stores those two in other places.
inline constexpr auto detail_fields = std::span(config_fields).subspan<2>();
inline constexpr const config_field& description_field = detail_fields[0];

/// One value for each of `detail_fields`.
template <class Text>
class config_details {
public:
  Text& operator[](const config_field& field) { return values_[index(field)]; }
  const Text& operator[](const config_field& field) const {
    return values_[index(field)];
  }

private:
  static std::size_t index(const config_field& field) {
    return static_cast<std::size_t>(&field - detail_fields.data());
  }

  std::array<Text, detail_fields.size()> values_ = {};
};

template <class From, class To>
void copy_fields(const From& from, To& to,
                 std::span<const config_field> fields = config_fields) {
  for (const auto& field : fields)
    field.edit(to) = field.get(from);
}

inline bool have_same_fields(const pb::ConfigRecord& left,
                             const pb::ConfigRecord& right) {
  for (const auto& field : config_fields)
    if (field.get(left) != field.get(right))
      return false;
  return true;
}

} // namespace muster::model

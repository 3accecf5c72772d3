#include "actors/core/model/describe.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include "actors/core/base/utf8.hpp"

namespace muster::model {

namespace {

using google::protobuf::FieldDescriptor;
using google::protobuf::Message;

constexpr std::size_t text_bytes_max = 256;
/// This many values of a repeated field are listed, and the rest are counted.
constexpr int values_max = 4;
/// How deeply nested messages are inspected.
constexpr int depth_max = 4;

/// Only these fields, which identify a target or an author, are included.
constexpr std::array<std::string_view, 15> descriptions{
    "id",        "name", "ip",        "port",     "cluster",
    "user",      "host", "http_port", "node",     "kind",
    "source_ip", "role", "roles",     "resource", "action"};
/// The nested messages that can contain such fields.
constexpr std::array<std::string_view, 3> looked_into{"record", "member",
                                                      "address"};

bool is_in(const auto& names, const FieldDescriptor& field) {
  return std::ranges::find(names, field.name()) != names.end();
}

/// A field of a message, single or repeated.
class field_values {
public:
  field_values(const Message& of, const FieldDescriptor& field)
      : of_(of), field_(field), access_(*of.GetReflection()) {}

  int size() const {
    if (field_.is_repeated())
      return access_.FieldSize(of_, &field_);
    return !field_.has_presence() || access_.HasField(of_, &field_) ? 1 : 0;
  }

  const Message& message(int n) const {
    return field_.is_repeated() ? access_.GetRepeatedMessage(of_, &field_, n)
                                : access_.GetMessage(of_, &field_);
  }

  std::string text(int n) const {
    const bool many = field_.is_repeated();
    const auto* f = &field_;
    switch (field_.cpp_type()) {
    case FieldDescriptor::CPPTYPE_STRING:
      return shortened(many ? access_.GetRepeatedString(of_, f, n)
                            : access_.GetString(of_, f));
    case FieldDescriptor::CPPTYPE_UINT32:
      return std::to_string(many ? access_.GetRepeatedUInt32(of_, f, n)
                                 : access_.GetUInt32(of_, f));
    case FieldDescriptor::CPPTYPE_UINT64:
      return std::to_string(many ? access_.GetRepeatedUInt64(of_, f, n)
                                 : access_.GetUInt64(of_, f));
    case FieldDescriptor::CPPTYPE_ENUM:
      return (many ? access_.GetRepeatedEnum(of_, f, n)
                   : access_.GetEnum(of_, f))
          ->name();
    default:
      return "?";
    }
  }

private:
  static std::string shortened(std::string text) {
    if (text.size() > text_bytes_max) {
      text.resize(text_bytes_max);
      text.resize(utf8_prefix(text));
    }
    return text;
  }

  const Message& of_;
  const FieldDescriptor& field_;
  const google::protobuf::Reflection& access_;
};

/// Joins `one(n)` for the first values, separated by `between`.
template <class F>
std::string list(int size, const char* between, F&& one) {
  std::string out;
  for (int n = 0; n < std::min(size, values_max); ++n)
    out += (n > 0 ? between : "") + one(n);
  if (size > values_max)
    out += between + std::to_string(size - values_max) + " more";
  return out;
}

/// Returns `namespace/group/name`.
std::string joined(const Message& key) {
  std::string out;
  const auto& fields = *key.GetDescriptor();
  for (int i = 0; i < fields.field_count(); ++i) {
    const auto& field = *fields.field(i);
    const field_values values(key, field);
    out += i > 0 ? "/" : "";
    out +=
        field.cpp_type() == FieldDescriptor::CPPTYPE_MESSAGE
            ? "?"
            : list(values.size(), ",", [&](int n) { return values.text(n); });
  }
  return out;
}

void tell(const Message& of, int depth, std::string& out) {
  const auto& fields = *of.GetDescriptor();
  for (int i = 0; i < fields.field_count(); ++i) {
    const auto& field = *fields.field(i);
    const field_values values(of, field);
    if (field.is_map())
      continue; // even the keys of a map are client data
    if (field.cpp_type() == FieldDescriptor::CPPTYPE_MESSAGE) {
      if (field.name() == "key" && values.size() > 0)
        out += " " + list(values.size(), " ", [&](int n) {
                 return joined(values.message(n));
               });
      else if (is_in(looked_into, field) && depth < depth_max)
        for (int n = 0; n < std::min(values.size(), values_max); ++n)
          tell(values.message(n), depth + 1, out);
    } else if (is_in(descriptions, field)) {
      const auto all =
          list(values.size(), ",", [&](int n) { return values.text(n); });
      if (!all.empty())
        out += " " + field.name() + "=" + all;
    }
  }
}

} // namespace

std::string describe(const Message& body, std::string subject) {
  std::ranges::replace(subject, '_', ' ');
  tell(body, 1, subject);
  return subject;
}

std::string describe(const pb::Command& command) {
  const auto& access = *command.GetReflection();
  const auto* body = access.GetOneofFieldDescriptor(
      command, command.GetDescriptor()->FindOneofByName("body"));
  if (body == nullptr)
    return "nothing";
  if (body->message_type() == nullptr) // only its domain can parse it
    return "change of the " + body->name();
  return describe(access.GetMessage(command, body), body->name());
}

} // namespace muster::model

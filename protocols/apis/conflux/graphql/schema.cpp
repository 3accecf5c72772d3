#include "protocols/apis/conflux/graphql/schema.hpp"

#include <algorithm>
#include <utility>

#include <boost/json/array.hpp>
#include <boost/json/value.hpp>

#include "protocols/base/fields/lenient_fields.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::conflux::graphql {

namespace {

constexpr std::string_view own_types =
    R"sdl("A config is named by its id, or by its key: tenant/app/env/name."
type Query {
  "Returns the version that a client with these labels receives."
  fetch(key: String!, labels: Labels): Fetched
  config(id: ID, key: String): Config
  configs(tenant: String, app: String, env: String, cursor: String, limit: Int): ConfigPage
  version(id: ID, key: String, versionId: Int!): Version
  "Lists versions, newest first, without content."
  versions(id: ID, key: String, cursor: String, limit: Int): VersionPage
  releases(id: ID, key: String): Releases
  "Returns the rule and version that apply to a client with these labels."
  resolve(id: ID, key: String, labels: Labels): Resolved
  proposal(id: ID!): Proposal
  proposals(tenant: String, status: ProposalStatus, configId: ID, cursor: String, limit: Int): ProposalPage
}

"Mutations run in order and independently: a failure does not stop the next."
type Mutation {
  "Creates version 1 and releases it."
  createConfig(
    key: String!, content: String!, contentEncoding: String, format: String,
    description: String, encryption: EncryptionInput, schema: String,
    retentionPolicy: RetentionInput, approvalSettings: ApprovalInput
  ): Config
  "Omitted fields are unchanged; null removes a field."
  updateConfig(
    id: ID, key: String, schema: String, retentionPolicy: RetentionInput,
    approvalSettings: ApprovalInput
  ): Config
  deleteConfig(id: ID, key: String): Done
  "Creates a version without releasing it."
  createVersion(
    id: ID, key: String, content: String!, contentEncoding: String, format: String,
    description: String, encryption: EncryptionInput, validateOnly: Boolean
  ): VersionMade
  "Replaces all rules."
  setReleases(id: ID, key: String, releases: [RuleInput!]!, comment: String, ifRevision: ID): Released
  "Releases new content or an existing version."
  publish(
    id: ID, key: String, content: String, contentEncoding: String, format: String,
    description: String, encryption: EncryptionInput, versionId: Int,
    strategy: StrategyInput, makeDefaultAfterMins: Int, comment: String, ifRevision: ID
  ): Released
  rollback(
    id: ID, key: String, versionId: Int!, mode: RollbackMode = STABLE_ONLY,
    comment: String, ifRevision: ID
  ): Released
  approve(id: ID!, comment: String): Proposal
  reject(id: ID!, comment: String): Proposal
  cancel(id: ID!, comment: String): Proposal
}

"An object with string values. Names with a dash or a dot need a variable."
scalar Labels

enum StrategyType { STABLE CANARY }
"EMERGENCY also drops all rules with labels."
enum RollbackMode { STABLE_ONLY EMERGENCY }
enum ProposalStatus { PENDING APPROVED REJECTED CANCELED EXECUTED FAILED }
enum RetentionStrategy { AND OR }
enum KeepType { COUNT DAYS }

input RuleInput { labels: Labels, versionId: Int!, priority: Int }
input StrategyInput { type: StrategyType!, canaryLabels: Labels }
input EncryptionInput { enabled: Boolean!, kekId: String }
input ApprovalInput { required: Boolean!, webhookId: ID }
input RetentionInput { strategy: RetentionStrategy!, rules: [KeepInput!]! }
input KeepInput { type: KeepType!, keep: Int! }

type Fetched {
  configId: ID!
  versionId: Int!
  format: String!
  content: String!
  "text, or base64 for content that is not UTF-8"
  contentEncoding: String!
  contentHash: String!
  rule: Rule!
}

type Config {
  id: ID!
  namespace: Namespace!
  name: String!
  format: String!
  latestVersionId: Int!
  versionCount: Int!
  releases: [Rule!]!
  revision: ID!
  schema: String
  retentionPolicy: Retention
  approvalSettings: Approval
  isEncrypted: Boolean!
  nextDefault: NextDefault
  createdAt: String!
  updatedAt: String!
}

type Version {
  id: Int!
  configId: ID!
  format: String!
  content: String
  contentEncoding: String
  contentHash: String
  size: Int!
  creator: String
  description: String
  isEncrypted: Boolean!
  kekId: String
  createdAt: String!
}

"If proposalId is set, the release is waiting for approval."
type Released {
  message: String
  configId: ID
  versionId: Int
  revision: ID
  releases: [Rule!]
  proposalId: ID
  approvalStatus: ProposalStatus
}

type Proposal {
  id: ID!
  status: ProposalStatus!
  configId: ID!
  namespace: Namespace!
  name: String!
  proposer: String
  createdAt: String!
  baseRevision: ID
  proposedChanges: Changes!
  history: [Step!]!
}

type Changes {
  "releases, publish or rollback"
  type: String!
  comment: String
  releases: [Rule!]
  versionId: Int
  canaryLabels: Labels
  makeDefaultAfterMins: Int
  mode: RollbackMode
}

type Step { event: String!, actor: String, comment: String, timestamp: String! }
type Namespace { tenant: String!, app: String!, env: String! }
type Rule { labels: Labels!, versionId: Int!, priority: Int! }
type Retention { strategy: RetentionStrategy!, rules: [Keep!]! }
type Keep { type: KeepType!, keep: Int! }
type Approval { required: Boolean!, webhookId: ID }
type NextDefault { versionId: Int!, at: String! }
type Releases { configId: ID!, revision: ID!, releases: [Rule!]! }
type Resolved { configId: ID!, versionId: Int!, rule: Rule!, labels: Labels }
type VersionMade { configId: ID, versionId: Int, valid: Boolean }
type Done { success: Boolean!, message: String }
type Pagination { nextCursor: String }
type ConfigPage { configs: [Config!]!, count: Int!, pagination: Pagination! }
type VersionPage { versions: [Version!]!, count: Int!, pagination: Pagination! }
type ProposalPage { proposals: [Proposal!]!, count: Int!, pagination: Pagination! }
)sdl";

/// Source: https://spec.graphql.org/October2021/#sec-Schema-Introspection
constexpr std::string_view common_types = R"sdl(
scalar Int scalar String scalar Boolean scalar ID
type __Schema {
  description: String types: [__Type!]! queryType: __Type! mutationType: __Type
  subscriptionType: __Type directives: [__Directive!]!
}
type __Type {
  kind: __TypeKind! name: String description: String
  fields(includeDeprecated: Boolean = false): [__Field!]
  interfaces: [__Type!] possibleTypes: [__Type!]
  enumValues(includeDeprecated: Boolean = false): [__EnumValue!]
  inputFields(includeDeprecated: Boolean = false): [__InputValue!]
  ofType: __Type specifiedByURL: String isOneOf: Boolean
}
type __Field {
  name: String! description: String type: __Type!
  args(includeDeprecated: Boolean = false): [__InputValue!]!
  isDeprecated: Boolean! deprecationReason: String
}
type __InputValue {
  name: String! description: String type: __Type! defaultValue: String
  isDeprecated: Boolean! deprecationReason: String
}
type __EnumValue {
  name: String! description: String
  isDeprecated: Boolean! deprecationReason: String
}
type __Directive {
  name: String! description: String locations: [__DirectiveLocation!]!
  args(includeDeprecated: Boolean = false): [__InputValue!]!
  isRepeatable: Boolean!
}
enum __TypeKind { SCALAR OBJECT INTERFACE UNION ENUM INPUT_OBJECT LIST NON_NULL }
enum __DirectiveLocation {
  QUERY MUTATION SUBSCRIPTION FIELD FRAGMENT_DEFINITION FRAGMENT_SPREAD
  INLINE_FRAGMENT VARIABLE_DEFINITION SCHEMA SCALAR OBJECT FIELD_DEFINITION
  ARGUMENT_DEFINITION INTERFACE UNION ENUM ENUM_VALUE INPUT_OBJECT
  INPUT_FIELD_DEFINITION
}
)sdl";

/// Meta fields and directives belong to no type, but are declared as if they
/// did.
constexpr std::string_view implicit_types = R"sdl(
type Fields { __typename: String! __schema: __Schema! __type(name: String!): __Type }
type Directives { skip(if: Boolean!): Boolean include(if: Boolean!): Boolean }
)sdl";

template <class Named>
const Named* find_named(const std::vector<Named>& all, std::string_view name) {
  const auto found = std::ranges::find(all, name, &Named::name);
  return found == all.end() ? nullptr : &*found;
}

json::value describe_ref(std::string_view name, std::string_view wrappers) {
  json::object out;
  if (wrappers.empty()) {
    out["name"] = name;
  } else {
    out["kind"] = wrappers.front() == '!' ? "NON_NULL" : "LIST";
    out["of_type"] = describe_ref(name, wrappers.substr(1));
  }
  return out;
}

json::array describe(const std::vector<declaration>& members) {
  json::array all;
  for (const auto& member : members) {
    json::object out;
    out["name"] = member.name;
    if (!member.description.empty())
      out["description"] = member.description;
    out["type"] = describe_ref(member.type.name, member.type.wrappers);
    out["args"] = describe(member.arguments);
    if (member.fallback)
      out["default_value"] = spell(*member.fallback);
    out["is_deprecated"] = false;
    all.push_back(std::move(out));
  }
  return all;
}

json::object describe(const definition& type) {
  json::object out;
  out["name"] = type.name;
  if (!type.description.empty())
    out["description"] = type.description;
  if (type.keyword == "type") {
    out["kind"] = "OBJECT";
    out["fields"] = describe(type.members);
    out["interfaces"].emplace_array();
  } else if (type.keyword == "input") {
    out["kind"] = "INPUT_OBJECT";
    out["input_fields"] = describe(type.members);
  } else if (type.keyword == "enum") {
    out["kind"] = "ENUM";
    out["enum_values"] = describe(type.members);
  } else {
    out["kind"] = "SCALAR";
  }
  return out;
}

struct whole_schema {
  document types =
      parse_schema(std::string(own_types).append(common_types)).value();
  document implicit = parse_schema(implicit_types).value();
  json::object by_name;
  json::value described;

  whole_schema() {
    json::array names;
    for (const auto& type : types) {
      by_name[type.name] = describe(type);
      names.push_back(describe_ref(type.name, ""));
    }
    auto directives = describe(implicit.back().members);
    for (auto& one : directives) {
      one.as_object()["is_repeatable"] = false;
      one.as_object()["locations"] =
          json::array{"FIELD", "FRAGMENT_SPREAD", "INLINE_FRAGMENT"};
    }
    auto& out = described.emplace_object();
    out["types"] = std::move(names);
    out["query_type"] = describe_ref("Query", "");
    out["mutation_type"] = describe_ref("Mutation", "");
    out["directives"] = std::move(directives);
  }
};

const whole_schema& schema() {
  static const whole_schema one;
  return one;
}

} // namespace

std::string_view schema_text() {
  return own_types;
}

const definition* find_type(std::string_view name) {
  return find_named(schema().types, name);
}

const declaration* find_field(const definition& of, std::string_view name) {
  if (name == "__typename" || (name.starts_with("__") && of.name == "Query"))
    return find_named(schema().implicit.front().members, name);
  return find_named(of.members, name);
}

const declaration* find_directive(std::string_view name) {
  return find_named(schema().implicit.back().members, name);
}

const json::value& described_schema() {
  return schema().described;
}

const json::value& described_type(std::string_view name) {
  return value_at(schema().by_name, name);
}

std::string member_name(std::string_view field) {
  std::string out;
  for (const char c : field) {
    if (common::to_lower(c) != c)
      out += '_';
    out += common::to_lower(c);
  }
  return out;
}

} // namespace muster::conflux::graphql

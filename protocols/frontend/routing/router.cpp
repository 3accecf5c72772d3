#include "protocols/frontend/routing/router.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "actors/core/base/invariant.hpp"
#include "protocols/base/http/params.hpp"

namespace muster::common {

namespace {

/// "/a/{b}" -> "a", "{b}". `path` starts with '/'.
std::vector<std::string_view> segments_of(std::string_view path) {
  std::vector<std::string_view> out;
  for (std::size_t begin = 1; begin <= path.size();) {
    const auto end = std::min(path.find('/', begin), path.size());
    out.push_back(path.substr(begin, end - begin));
    begin = end + 1;
  }
  return out;
}

bool is_any(std::string_view segment) noexcept {
  return segment.size() > 2 && segment.front() == '{' && segment.back() == '}';
}

/// "{key...}"
bool is_rest(std::string_view segment) noexcept {
  return is_any(segment) && segment.ends_with("...}");
}

/// Stands for any segment where the name does not matter; names may differ
/// between the methods of one path.
constexpr std::string_view any = "{}";

/// Equal for patterns that match the same paths.
std::string shape_of(std::string_view pattern) {
  std::string shape;
  for (const auto segment : segments_of(pattern))
    shape.append("/").append(is_rest(segment)  ? "{...}"
                             : is_any(segment) ? any
                                               : segment);
  return shape;
}

result<void> check_row(const route& row) {
  const std::string what{row.pattern};
  if (row.call == nullptr)
    return fail(errc::invalid_argument, what + ": no handler");
  if (!row.pattern.starts_with('/'))
    return fail(errc::invalid_argument, what + ": must start with '/'");
  for (const auto segment : segments_of(row.pattern)) {
    const bool is_last = segment.end() == row.pattern.end();
    if ((!is_any(segment) && segment.find_first_of("{}") != segment.npos)
        || (is_rest(segment) && !is_last))
      return fail(errc::invalid_argument, what + ": bad segment");
  }
  return {};
}

std::string allowed(const std::array<const bound_route*, http::method_count>& m,
                    bool has_get) {
  std::string out;
  for (std::size_t i = 0; i < m.size(); ++i) {
    const auto verb = static_cast<http::method>(i);
    if (m[i] == nullptr && !(verb == http::method::head && has_get))
      continue;
    if (!out.empty())
      out += ", ";
    out += http::to_string(verb);
  }
  return out;
}

/// What stands where a pattern has `{}`; named later.
void take_values(const std::vector<std::string>& segments,
                 std::span<const std::string_view> parts,
                 std::vector<http::request::field>& values) {
  for (std::size_t i = 0; i < segments.size(); ++i)
    if (segments[i] == any)
      values.emplace_back(std::string_view{}, parts[i]);
}

void name_values(std::string_view pattern,
                 std::vector<http::request::field>& values) {
  if (values.empty())
    return;
  auto value = values.begin();
  for (const auto segment : segments_of(pattern))
    if (is_any(segment))
      (value++)->first =
          segment.substr(1, segment.size() - (is_rest(segment) ? 5 : 2));
}

/// The context path as it stands before a pattern; "/" is none.
std::string_view prefix_of(const product& p) noexcept {
  std::string_view prefix = p.context_path;
  while (prefix.ends_with('/'))
    prefix.remove_suffix(1);
  return prefix;
}

} // namespace

std::string_view context_of(const product& p, std::string_view path) noexcept {
  const auto prefix = prefix_of(p);
  const bool below =
      path.starts_with(prefix)
      && (path.size() == prefix.size() || path[prefix.size()] == '/');
  return path.substr(0, below ? prefix.size() : 0);
}

result<void> router::check(std::span<const product> products) {
  std::set<std::pair<http::method, std::string>> seen;
  if (products.empty())
    return fail(errc::invalid_argument, "no product");
  for (const auto& p : products) {
    const std::string prefix{prefix_of(p)};
    if (!prefix.empty() && !prefix.starts_with('/'))
      return fail(errc::invalid_argument, prefix + ": must start with '/'");
    for (const auto& row : p.routes) {
      if (auto ok = check_row(row); !ok)
        return ok;
      for (const auto& base : std::set<std::string>{"", prefix})
        if (!seen.emplace(row.verb, shape_of(base + std::string(row.pattern)))
                 .second)
          return fail(errc::invalid_argument,
                      std::string(row.pattern) + ": twice in the tables");
    }
  }
  return {};
}

router::router(std::span<const product> products, std::size_t first_index)
    : products_(products) {
  const auto ok = check(products);
  MUSTER_INVARIANT(ok, ok ? "" : ok.error().message.c_str());
  // No reallocation afterwards: the maps point into rows_.
  for (const auto& p : products)
    for (const auto& row : p.routes)
      rows_.push_back({&row, &p, first_index + rows_.size()});
  for (const auto& bound : rows_) {
    const std::string path{bound.row->pattern};
    add(path, bound);
    if (const auto prefix = prefix_of(*bound.owner); !prefix.empty())
      add(std::string(prefix) + path, bound);
  }
}

void router::add(std::string path, const bound_route& row) {
  const auto verb = static_cast<std::size_t>(row.row->verb);
  if (path.find('{') == std::string::npos) {
    fixed_[std::move(path)][verb] = &row;
    return;
  }
  pattern entry;
  for (const auto segment : segments_of(path)) {
    entry.segments.emplace_back(is_any(segment) ? any : segment);
    entry.has_rest = is_rest(segment);
  }
  auto same = std::ranges::find_if(patterns_, [&](const pattern& p) {
    return p.segments == entry.segments && p.has_rest == entry.has_rest;
  });
  if (same == patterns_.end()) {
    // The longer one is the more exact one.
    const auto before = std::ranges::find_if(patterns_, [&](const pattern& p) {
      return p.has_rest
             && (!entry.has_rest || p.segments.size() < entry.segments.size());
    });
    same = patterns_.insert(before, std::move(entry));
  }
  same->rows[verb] = &row;
}

const product& router::owner_of(std::string_view path) const {
  const product* best = &products_.front();
  std::size_t length = 0;
  for (const auto& p : products_) {
    if (const auto prefix = context_of(p, path); prefix.size() > length) {
      best = &p;
      length = prefix.size();
    }
  }
  return *best;
}

const router::pattern*
router::match(std::span<const std::string_view> parts) const {
  const auto fits = [&](const pattern& p) {
    const auto fixed = p.segments.size() - (p.has_rest ? 1 : 0);
    if (p.has_rest ? parts.size() <= fixed : parts.size() != fixed)
      return false;
    return std::equal(p.segments.begin(),
                      p.segments.begin() + static_cast<std::ptrdiff_t>(fixed),
                      parts.begin(),
                      [](std::string_view want, std::string_view is) {
                        return want == any ? !is.empty() : want == is;
                      });
  };
  const auto best = std::ranges::find_if(patterns_, fits);
  return best != patterns_.end() ? &*best : nullptr;
}

const router::by_method*
router::match(std::string_view path,
              std::vector<http::request::field>& values) const {
  if (const auto it = fixed_.find(path); it != fixed_.end())
    return &it->second;
  if (patterns_.empty() || !path.starts_with('/'))
    return nullptr;
  const auto parts = segments_of(path);
  const auto* best = match(parts);
  if (best == nullptr)
    return nullptr;
  take_values(best->segments, parts, values);
  if (best->has_rest) {
    const auto* from = parts[best->segments.size() - 1].data();
    values.back().second = {from, static_cast<std::size_t>(path.end() - from)};
  }
  return &best->rows;
}

router::found router::choose(const by_method* rows, http::method verb,
                             std::string_view path,
                             std::vector<http::request::field>& values) const {
  if (rows == nullptr)
    return {nullptr, {}, &owner_of(path)};
  const auto at = [&](http::method m) {
    return (*rows)[static_cast<std::size_t>(m)];
  };
  const auto* get = at(http::method::get);
  const bool has_head = get != nullptr && get->owner->paths.head_like_get;
  const auto* route = at(verb);
  if (route == nullptr && verb == http::method::head && has_head)
    route = get;
  if (route != nullptr) {
    name_values(route->row->pattern, values);
    return {route, {}, route->owner};
  }
  return {nullptr, allowed(*rows, has_head), &owner_of(path)};
}

router::found router::find(http::method verb, std::string_view path,
                           std::vector<http::request::field>& values) const {
  const auto* rows = match(path, values);
  if (rows == nullptr && path.size() > 1 && path.ends_with('/')
      && owner_of(path).paths.ignores_last_slash)
    rows = match(path.substr(0, path.size() - 1), values);
  return choose(rows, verb, path, values);
}

router::found
router::find_encoded(http::method verb, std::string_view path,
                     std::string_view raw, std::list<std::string>& decoded,
                     std::vector<http::request::field>& values) const {
  const auto& owner = owner_of(path);
  // Whether such slashes are taken is up to the product of the row found.
  if (!raw.starts_with('/'))
    return {nullptr, {}, &owner};
  const auto sent = segments_of(raw);
  std::vector<std::string_view> parts;
  decoded.clear();
  for (const auto each : sent)
    parts.push_back(decoded.emplace_back(path_decode(each)));
  const auto* best = match(parts);
  if (best == nullptr)
    return {nullptr, {}, &owner};
  take_values(best->segments, parts, values);
  if (best->has_rest) {
    const auto* from = sent[best->segments.size() - 1].data();
    values.back().second = decoded.emplace_back(
        path_decode({from, static_cast<std::size_t>(raw.end() - from)}));
  }
  return choose(&best->rows, verb, path, values);
}

} // namespace muster::common

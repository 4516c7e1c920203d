#include "live/clients/http_pages.hpp"

#include <algorithm>
#include <set>
#include <span>
#include <string_view>
#include <utility>

#include "checkers/history/json.hpp"
#include "checkers/strings.hpp"
#include "live/clients/http_template.hpp"

namespace faultrig::live {
namespace {

bool has_next_relation(std::string_view parameters) {
  std::string text = strings::lower_case(std::string(parameters));
  std::erase(text, '"');
  std::size_t start = text.find("rel=");
  if (start == text.npos) return false;
  start += 4;
  const std::string relations = text.substr(start, text.find_first_of(";,", start) - start);
  return (" " + relations + " ").find(" next ") != std::string::npos;
}

// <URL>; rel="prev", <URL>; rel="next"
std::string next_in_link_header(std::string_view header) {
  for (std::size_t open = header.find('<'); open != header.npos;) {
    const std::size_t close = header.find('>', open);
    if (close == header.npos) break;
    const std::size_t next = header.find('<', close);
    const std::string parameters(header.substr(close, next - close));
    if (has_next_relation(
            strings::replace_all(strings::replace_all(parameters, " =", "="), "= ", "="))) {
      return std::string(header.substr(open + 1, close - open - 1));
    }
    open = next;
  }
  return "";
}

bool is_absolute_url(std::string_view text) {
  return text.starts_with("http://") || text.starts_with("https://");
}

// A list of links, as in FHIR, OpenStack and the OGC's APIs. Returns "" if none is the next page.
std::string next_in_links(const Value& links) {
  if (!links.is_list()) return "";
  for (const Value& link : links.as_list()) {
    if (link.is_map() && link.string_or("rel", link.string_or("relation", "")) == "next")
      return link.string_or("href", link.string_or("url", ""));
  }
  return "";
}

// Django REST framework, JSON:API, HAL, Laravel and OData. A cursor in such a field is not a URL.
std::string next_in_body(const std::string& text) {
  if (text.find("next") == text.npos) return "";
  try {
    const Value body = parse_json(text);
    for (const char* path : {"next", "links.next", "links.next.href", "_links.next.href",
                             "next_page_url", "paging.next", "pagination.next", "nextLink",
                             "next_url", "nextUrl", "next_page", "meta.next"}) {
      const Value url =
          value_at_json_path(body, path).value_or(body.field_or_nil("@odata.nextLink"));
      if (!url.is_string()) continue;
      const std::string& found = url.as_string();
      if (is_absolute_url(found) || found.starts_with('/') || found.find('?') != found.npos)
        return found;
    }
    const std::string next = next_in_links(body.field_or_nil("links"));
    return next.empty() ? next_in_links(body.field_or_nil("link")) : next;
  } catch (const JsonError&) {
    return "";
  }
}

// Paging repeats a row on the next page, or on any later one while the list changes. Any other
// repeat is a duplicate that has kept its ID, as when an event is published twice.
Value::List without_repeated_rows(const std::vector<Value::List>& pages, const Value::List& ids,
                                  bool is_stable) {
  Value::List elements;
  std::set<std::pair<Value, Value>> earlier;
  auto id = ids.begin();
  for (const Value::List& page : pages) {
    std::set<std::pair<Value, Value>> rows;
    for (const Value& element : page) {
      if (!earlier.contains(*rows.emplace(*id++, element).first)) elements.push_back(element);
    }
    if (is_stable) earlier.clear();
    earlier.merge(rows);
  }
  return elements;
}

// Whether the rows that end one page also begin the next.
bool overlaps(const Value::List& page, const Value::List& next) {
  const auto start = std::ranges::find(page, next.front());
  return start != page.end() && page.end() - start <= std::ssize(next) &&
         std::equal(start, page.end(), next.begin());
}

}  // namespace

std::string next_page_of(const HttpResponse& answer, const std::string& target) {
  std::string url = next_in_link_header(answer.link);
  if (url.empty()) url = next_in_body(answer.body);
  url.erase(std::min(url.find('#'), url.size()));
  const auto is_unsafe = [](unsigned char c) { return c <= ' '; };
  if (url.empty() || std::ranges::any_of(url, is_unsafe)) return "";
  if (is_absolute_url(url) || url.starts_with("//")) {
    url.erase(0, std::min(url.find_first_of("/?", url.find("//") + 2), url.size()));
    return url.starts_with('/') ? url : "/" + url;
  }
  if (url.starts_with('/')) return url;
  const std::string path = target.substr(0, target.find('?'));
  return url.starts_with('?') ? path + url : path.substr(0, path.rfind('/') + 1) + url;
}

Value::List row_ids_in(const std::string& body, const std::string& path) {
  const std::size_t rows_end = path.rfind('*');
  if (rows_end == path.npos) return {};
  try {
    const Value page = parse_json(body);
    for (const char* name : {".id", "._id", ".uuid", ".pk", ".ID", ".Id"}) {
      const std::string id_path = path.substr(0, rows_end + 1) + name;
      const Value ids =
          id_path == path ? Value() : value_at_json_path(page, id_path).value_or(Value());
      if (ids.is_list() && std::ranges::count(ids.as_list(), Value()) == 0) return ids.as_list();
    }
  } catch (const JsonError&) {
    return {};
  }
  return {};
}

Value::List PageJoiner::join(std::vector<Value::List> pages, std::uint64_t version_at_start,
                             const Value::List& ids) {
  std::erase(pages, Value::List());
  Value::List elements;
  for (const Value::List& page : pages) elements.insert(elements.end(), page.begin(), page.end());
  if (elements.size() == ids.size()) {
    if (std::exchange(previous_, pages) != pages) ++version_;
    return without_repeated_rows(pages, ids, version_ == version_at_start);
  }
  const auto lacks_overlap = [](const Value::List& page, const Value::List& next) {
    return page.back() != next.front();
  };
  // A single overlap may also be a duplicate, which then shows as the list grows.
  if (pages.size() > 1 && std::ranges::adjacent_find(pages, lacks_overlap) == pages.end()) {
    for (Value::List& page : std::span(pages).subspan(1)) page.erase(page.begin());
  }
  if (pages != previous_) {
    ++version_;
    if (!previous_.empty() && !pages.empty())
      (pages.front() == previous_.front() ? has_grown_at_end_ : has_shifted_) = true;
  }
  const bool may_be_cached = (has_shifted_ || !has_grown_at_end_) &&
                             std::ranges::adjacent_find(pages, overlaps) != pages.end();
  const bool is_stable = version_ == version_at_start && !may_be_cached;
  elements.clear();
  std::set<Value> on_earlier_pages;
  for (const Value::List& page : pages) {
    for (const Value& element : page) {
      if (is_stable || !on_earlier_pages.contains(element)) elements.push_back(element);
    }
    if (!is_stable) on_earlier_pages.insert(page.begin(), page.end());
  }
  previous_ = std::move(pages);
  return elements;
}

}  // namespace faultrig::live

#include "harness/node/topology.hpp"

#include <algorithm>
#include <utility>

namespace faultrig {
namespace {

using Neighbours = std::vector<std::size_t>;

// The neighbours of the node at `place` among `count`.
Neighbours in_grid(std::size_t place, std::size_t count) {
  std::size_t width = 1;
  while (width * width < count) ++width;
  Neighbours near;
  if (place + width < count) near.push_back(place + width);
  if (place >= width) near.push_back(place - width);
  if (place % width + 1 < width && place + 1 < count) near.push_back(place + 1);
  if (place % width > 0) near.push_back(place - 1);
  return near;
}

Neighbours in_line(std::size_t place, std::size_t count) {
  Neighbours near;
  if (place > 0) near.push_back(place - 1);
  if (place + 1 < count) near.push_back(place + 1);
  return near;
}

Neighbours in_total(std::size_t place, std::size_t count) {
  Neighbours near;
  for (std::size_t other = 0; other < count; ++other) {
    if (other != place) near.push_back(other);
  }
  return near;
}

template <std::size_t children>
Neighbours in_tree(std::size_t place, std::size_t count) {
  Neighbours near;
  if (place > 0) near.push_back((place - 1) / children);
  for (std::size_t child = place * children + 1;
       child <= place * children + children && child < count; ++child) {
    near.push_back(child);
  }
  return near;
}

using Shape = Neighbours (*)(std::size_t place, std::size_t count);
constexpr std::pair<const char*, Shape> shapes[] = {
    {"grid", in_grid},     {"line", in_line},     {"total", in_total},   {"tree", in_tree<2>},
    {"tree2", in_tree<2>}, {"tree3", in_tree<3>}, {"tree4", in_tree<4>},
};

}  // namespace

const std::vector<std::string>& topology_names() {
  static const std::vector<std::string> names = [] {
    std::vector<std::string> all;
    for (const auto& [name, shape] : shapes) all.emplace_back(name);
    return all;
  }();
  return names;
}

Value topology_of(std::string_view name, const std::vector<NodeName>& nodes) {
  const auto* const found =
      std::ranges::find_if(shapes, [&](const auto& shape) { return name == shape.first; });
  if (found == std::end(shapes)) return {};
  Value::Map all;
  for (std::size_t place = 0; place < nodes.size(); ++place) {
    Value::List near;
    for (const std::size_t other : found->second(place, nodes.size())) {
      near.emplace_back(nodes[other]);
    }
    all.emplace_back(nodes[place], Value(std::move(near)));
  }
  return Value(std::move(all));
}

}  // namespace faultrig

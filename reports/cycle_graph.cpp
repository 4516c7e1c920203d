#include "reports/cycle_graph.hpp"

#include <fmt/format.h>
#include <graphviz/cgraph.h>
#include <graphviz/gvc.h>

#include <algorithm>
#include <mutex>
#include <string>
#include <string_view>

#include "harness/lazy_library.hpp"
#include "reports/story/transaction_story.hpp"
#include "reports/words.hpp"

// We hand Graphviz its two plugins, so it needs no configuration file.
extern "C" gvplugin_library_t gvplugin_core_LTX_library, gvplugin_dot_layout_LTX_library;

#define agattr FAULTRIG_LAZY(cgraph, agattr)
#define agclose FAULTRIG_LAZY(cgraph, agclose)
#define agedge FAULTRIG_LAZY(cgraph, agedge)
#define agnode FAULTRIG_LAZY(cgraph, agnode)
#define agopen FAULTRIG_LAZY(cgraph, agopen)
#define agset FAULTRIG_LAZY(cgraph, agset)
#define Agdirected FAULTRIG_LAZY(cgraph, Agdirected)
#define gvContextPlugins FAULTRIG_LAZY(gvc, gvContextPlugins)
#define gvFreeLayout FAULTRIG_LAZY(gvc, gvFreeLayout)
#define gvFreeRenderData FAULTRIG_LAZY(gvc, gvFreeRenderData)
#define gvLayout FAULTRIG_LAZY(gvc, gvLayout)
#define gvRenderData FAULTRIG_LAZY(gvc, gvRenderData)

namespace faultrig {
namespace {

// One for all drawings. Without a font plugin, Graphviz estimates the width of text.
GVC_t* context() {
  static const lt_symlist_t plugins[] = {
      {"gvplugin_core_LTX_library", &FAULTRIG_LAZY(gvplugin_core, gvplugin_core_LTX_library)},
      {"gvplugin_dot_layout_LTX_library",
       &FAULTRIG_LAZY(gvplugin_dot_layout, gvplugin_dot_layout_LTX_library)},
      {nullptr, nullptr}};
  static GVC_t* const kept = gvContextPlugins(plugins, 0);
  return kept;
}

// Graphviz 13 changed the type of the length from unsigned to size_t.
template <typename Length>
Length zero_length(int (* /*render*/)(GVC_t*, graph_t*, const char*, char**, Length*)) {
  return 0;
}

// The graph and its layout, which must go before it.
class Drawing {
 public:
  explicit Drawing(GVC_t* context)
      : context_(context), graph_(agopen(text("cycle"), Agdirected, nullptr)) {
    set_default(AGRAPH, "bgcolor", "transparent");
    set_default(AGRAPH, "nodesep", "0.5");
    set_default(AGNODE, "shape", "box");
    set_default(AGNODE, "style", "rounded");
    // Wider than what the page's style sheet makes of it, since fonts differ.
    set_default(AGNODE, "fontname", "Helvetica");
    set_default(AGNODE, "fontsize", "13");
    set_default(AGNODE, "label", "");
    set_default(AGNODE, "tooltip", "");
    set_default(AGNODE, "URL", "");
    set_default(AGEDGE, "fontname", "Helvetica");
    set_default(AGEDGE, "fontsize", "13");
    set_default(AGEDGE, "label", "");
  }
  Drawing(const Drawing&) = delete;
  Drawing& operator=(const Drawing&) = delete;
  ~Drawing() {
    if (is_laid_out_) gvFreeLayout(context_, graph_);
    agclose(graph_);
  }

  // It becomes a link to its operation, which was invoked at `event`.
  void add_node(std::size_t number, const std::string& label, const std::string& tooltip,
                std::int64_t event) {
    Agnode_t* node = agnode(graph_, text(std::to_string(number)), 1);
    set(node, "label", label);
    set(node, "tooltip", tooltip);  // else it is the label with its escape sequences
    agset(node, text("URL"), text(fmt::format("{}{}", link, event)));
  }
  // Both nodes were added.
  void add_edge(std::size_t from, std::size_t to, const std::string& label) {
    Agnode_t* tail = agnode(graph_, text(std::to_string(from)), 0);
    Agnode_t* head = agnode(graph_, text(std::to_string(to)), 0);
    set(agedge(graph_, tail, head, nullptr, 1), "label", label);
  }

  std::string svg() {
    is_laid_out_ = gvLayout(context_, graph_, "dot") == 0;
    char* data = nullptr;
    auto length = zero_length(gvRenderData);
    if (!is_laid_out_ || gvRenderData(context_, graph_, "svg", &data, &length) != 0) return "";
    std::string picture(data, length);
    gvFreeRenderData(data);
    // Before the element stand an XML declaration and a document type, which have no place in a
    // page.
    const std::size_t begin = picture.find("<svg");
    return begin == std::string::npos ? "" : with_events(picture.substr(begin));
  }

 private:
  static constexpr std::string_view link = "#op=";

  // As all drawings name the operations of their marks.
  static std::string with_events(std::string picture) {
    const std::string mark = fmt::format("xlink:href=\"{}", link);
    for (std::size_t at = picture.find(mark); at != std::string::npos;) {
      const std::size_t from = at + mark.size();
      const std::string event = picture.substr(from, picture.find('"', from) - from);
      const std::string name = fmt::format("data-op=\"{}\" ", event);
      picture.insert(at, name);
      at = picture.find(mark, from + name.size());
    }
    return picture;
  }
  // The interface predates const; it copies what it is given.
  static char* text(const std::string& words) { return const_cast<char*>(words.c_str()); }
  void set_default(int kind, const std::string& name, const std::string& value) {
    agattr(graph_, kind, text(name), text(value));
  }
  // In labels and tooltips a backslash leads an escape sequence.
  static void set(void* object, const std::string& name, const std::string& words) {
    std::string escaped;
    for (const char c : words) {
      escaped += c == '\\' ? "\\\\" : c == '\n' ? "\\n" : std::string(1, c);
    }
    agset(object, text(name), text(escaped));
  }

  GVC_t* context_;
  Agraph_t* graph_;
  bool is_laid_out_ = false;
};

std::mutex one_at_a_time;

// A label without its last line's end.
std::string label_of(const std::string& words) {
  std::string label = wrapped(words, "", 30);
  label.pop_back();
  return label;
}

}  // namespace

std::string cycle_graph(const NotIsolated::Anomaly& anomaly) {
  if (anomaly.circle.empty()) return "";
  const std::lock_guard lock(one_at_a_time);
  Drawing drawing(context());
  for (std::size_t i = 0; i < anomaly.operations.size(); ++i) {
    // Witnesses are told of by the steps.
    if (std::ranges::find(anomaly.circle, i, &NotIsolated::Step::from) == anomaly.circle.end()) {
      continue;
    }
    const std::string words = member_words(anomaly, i);
    const std::string process = "process " + process_name(anomaly.operations[i]);
    drawing.add_node(i, label_of(words) + "\n" + process, words + ", " + process,
                     anomaly.operations[i].invoked_at);
  }
  for (const NotIsolated::Step& step : anomaly.circle) {
    drawing.add_edge(step.from, step.to, label_of(step_words(anomaly, step)));
  }
  return drawing.svg();
}

}  // namespace faultrig

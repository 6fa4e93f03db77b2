#include "controller/experiments/series.h"

#include "controller/experiments/tree.h"

namespace ordeal::experiments {

Result<Series> parse_series(std::string_view text, const std::string& file) {
  const Result<Tree> root = read_tree(text, file);
  if (!root.ok()) return root.error();
  const Tree* about = root->find("about");
  const Tree* episodes = root->find("episodes");
  if (about == nullptr || episodes == nullptr || episodes->kind != Tree::Kind::kMap)
    return invalid_argument(root->place() + ": the file needs the text 'about' and the map 'episodes'");
  Series series{about->text, {}};
  for (const Tree& episode : episodes->items) {
    const Tree* topic = episode.find("topic");
    const Tree* untested = episode.find("untested");
    if (topic == nullptr || episode.items.size() != (untested == nullptr ? 1U : 2U))
      return invalid_argument(episode.place() + ": an episode has a 'topic', and may have 'untested'");
    series.episodes.push_back({episode.key, topic->text, untested == nullptr ? "" : untested->text});
  }
  return series;
}

}  // namespace ordeal::experiments

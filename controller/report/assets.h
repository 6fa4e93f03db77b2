#pragma once
// The files of assets/, built in. Their definitions are made by embed_assets.cmake.

#include <string_view>

namespace ordeal::report {

struct Asset {
  std::string_view text;
  std::string_view sha256;  ///< of the text, in hexadecimal
};

// NOLINTBEGIN(readability-identifier-naming): embed_assets.cmake names each after its file.
namespace assets {
extern const Asset report_css;
extern const Asset data_js;
extern const Asset plot_js;
extern const Asset operations_js;
extern const Asset timeline_js;
extern const Asset latency_js;
extern const Asset violation_js;
extern const Asset serve_css;
extern const Asset experiment_css;
extern const Asset page_js;
extern const Asset live_js;
extern const Asset logs_js;
extern const Asset player_html;
extern const Asset player_css;
extern const Asset player_model_js;
extern const Asset player_words_js;
extern const Asset player_scene_js;
extern const Asset player_branches_js;
extern const Asset player_evidence_js;
extern const Asset player_js;
}  // namespace assets
// NOLINTEND(readability-identifier-naming)

}  // namespace ordeal::report

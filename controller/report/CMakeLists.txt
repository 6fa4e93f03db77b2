# The files of the pages are compiled in, so that a report needs nothing beside it.
set(assets assets/report.css assets/data.js assets/plot.js assets/operations.js assets/timeline.js assets/latency.js assets/violation.js assets/serve.css assets/experiment.css
           assets/page.js assets/live.js assets/logs.js
           ../player/assets/player.html ../player/assets/player.css ../player/assets/player_model.js
           ../player/assets/player_words.js ../player/assets/player_scene.js ../player/assets/player_branches.js
           ../player/assets/player_evidence.js ../player/assets/player.js)
list(TRANSFORM assets PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/ OUTPUT_VARIABLE asset_paths)
string(REPLACE ";" "|" asset_list "${asset_paths}")
add_custom_command(
  OUTPUT ${CMAKE_CURRENT_BINARY_DIR}/assets.cc
  COMMAND ${CMAKE_COMMAND} -DOUTPUT=${CMAKE_CURRENT_BINARY_DIR}/assets.cc "-DASSETS=${asset_list}" -P
          ${CMAKE_CURRENT_SOURCE_DIR}/embed_assets.cmake
  DEPENDS ${asset_paths} embed_assets.cmake
  VERBATIM)

ordeal_library(report
  HEADERS accesses.h anomaly_sections.h anomaly_words.h application_section.h assets.h digest.h encode.h event_axis.h html.h lock_section.h node_logs.h node_names.h pack.h page.h reasons.h replicas.h report.h
          known_text.h report_data.h round_table.h sections.h sides.h transaction_figure.h transaction_layout.h transaction_story.h violation.h
          violation_layout.h
          headline/deciding_write.h headline/headline.h headline/lock_tale.h headline/loss_tale.h headline/named_kind.h headline/outage_tale.h headline/register_kind.h
          headline/register_operations.h headline/register_tale.h headline/situation.h headline/subject.h
          health/disagreements.h health/health_section.h health/views.h
  SOURCES accesses.cc anomaly_sections.cc anomaly_words.cc application_section.cc commands_section.cc races_section.cc digest.cc encode.cc event_axis.cc lock_section.cc node_names.cc pack.cc page.cc reasons.cc replicas.cc report.cc
          known_text.cc limits_section.cc report_data.cc round_table.cc rounds_section.cc sections.cc sides.cc transaction_figure.cc transaction_layout.cc transaction_story.cc verdict_section.cc
          violation.cc violation_layout.cc
          headline/headline.cc headline/lock_tale.cc headline/loss_tale.cc headline/named_kind.cc headline/outage_tale.cc headline/register_kind.cc
          headline/register_operations.cc headline/register_tale.cc headline/situation.cc headline/subject.cc
          health/disagreements.cc health/health_section.cc health/views.cc
          ${CMAKE_CURRENT_BINARY_DIR}/assets.cc
  DEPS ordeal::svg ordeal::timeline ordeal::transactions ordeal::verdict
  PRIVATE_DEPS Boost::headers ZLIB::ZLIB)
# By itself, so that a change to a script does not compile the library again.
set_source_files_properties(${CMAKE_CURRENT_BINARY_DIR}/assets.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

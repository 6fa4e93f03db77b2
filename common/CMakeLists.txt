ordeal_library(common
  HEADERS byte_text.h check.h client.h codec.h duration.h environment.h fields.h history.h ids.h json_fields.h kv_api.h lock.h long_number.h match.h node_event.h op.h op_errors.h route_errors.h plant.h power_shape.h message_fault.h prng.h quantity.h remote.h replay_window.h result.h ring_words.h shell_word.h strong_int.h text_parts.h time.h
          unread_calls.h user_text.h value.h
  SOURCES byte_text.cc check.cc codec.cc duration.cc environment.cc history.cc ids.cc kv_api.cc long_number.cc node_event.cc op.cc prng.cc quantity.cc remote.cc result.cc ring_words.cc shell_word.cc time.cc
          user_text.cc value.cc
  DEPS fmt::fmt)

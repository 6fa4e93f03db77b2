ordeal_library(formats
  HEADERS awdit.h byte_cursor.h certificate.h cobra.h decimal.h dbcop.h dbcop_text.h edn.h edn_print.h edn_text.h etcd.h etcd_record.h event_order.h foreign_ops.h
          foreign_table.h formats.h initial_values.h jepsen_json.h jepsen_log.h jepsen_op.h jepsen_print.h json_event.h json_objects.h json_reader.h
          json_text.h jsonl.h jsonl_lines.h jsonl_table.h line_cursor.h loose_json.h named_bytes.h output_formats.h parsed_history.h
          parsed_table.h parsed_transactions.h plain_transactions.h plume.h printed_history.h
  SOURCES awdit.cc byte_cursor.cc certificate.cc cobra.cc decimal.cc dbcop.cc dbcop_text.cc edn.cc edn_event.cc edn_print.cc edn_text.cc etcd.cc etcd_record.cc event_order.cc
          foreign_ops.cc foreign_table.cc formats.cc initial_values.cc jepsen_json.cc jepsen_log.cc jepsen_op.cc jepsen_print.cc json_event.cc
          json_objects.cc json_reader.cc json_text.cc jsonl.cc jsonl_lines.cc jsonl_table.cc line_cursor.cc
          loose_json.cc output_formats.cc plain_event.cc plain_transactions.cc plume.cc
          edn_event.h plain_cursor.h plain_event.h # not among the headers, because those are installed
  DEPS ordeal::checker_base ordeal::common ordeal::transactions
  PRIVATE_DEPS Boost::json)

"""Takes MODE seconds to start, and never reads its log."""
import time

from wire import MODE, serve, store

time.sleep(int(MODE))
serve(store)

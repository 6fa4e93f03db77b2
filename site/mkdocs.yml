# site/build adds the pages, their navigation and the example reports.
site_name: Ordeal
site_description: Tests distributed systems by injecting faults and checking the history
use_directory_urls: false # so that the pages also open from a folder
theme:
  name: material
  font: false # The site loads nothing from other hosts.
  features: [navigation.top, search.highlight]
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default, primary: black, accent: red}
    - {media: "(prefers-color-scheme: dark)", scheme: slate, primary: black, accent: red}
extra_css: [site.css]
markdown_extensions:
  - md_in_html
  - pymdownx.highlight
  - pymdownx.superfences
  - toc:
      permalink: true
      # The anchors that GitHub makes, which the pages link to.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}

# The manual as a site with search. Build it with scripts/site, which adds the menu from docs/README.md.
site_name: orch
use_directory_urls: false
strict: true
theme:
  name: material
  custom_dir: theme # scripts/theme
  font: false # no request to another site
  features: [navigation.tabs, navigation.sections, navigation.top, search.highlight]
markdown_extensions:
  - pymdownx.superfences
  - toc: {permalink: true, toc_depth: 3}

# The script "build" adds the navigation, which it makes from docs/index.md.
site_name: Tenon
# Links name files, so the pages also work without a server, apart from the search.
use_directory_urls: false
theme:
  name: material
  custom_dir: theme
  # The theme's fonts would come from another host.
  font: false
  features: [navigation.sections, navigation.indexes]
extra:
  generator: false
extra_css: [tenon-manual.css]
plugins: [search]
markdown_extensions:
- pymdownx.highlight
- pymdownx.superfences
- toc:
    permalink: true
    # The same anchors as on GitHub, which LinkTest checks.
    slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}

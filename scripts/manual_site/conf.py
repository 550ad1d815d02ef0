"""The settings of Sphinx. Pages must mean what they mean on GitHub, so MyST's additions are off."""
project = "Holdfast"
extensions = ["myst_parser", "manual_site.extension"]
smartquotes = False  # it would turn the two hyphens of an option into a dash
highlight_language = "text"
myst_all_links_external = True  # the extension resolves them
myst_disable_syntax = ["myst_role", "myst_target", "myst_line_comment", "myst_block_break"]
suppress_warnings = ["myst.header", "misc.highlighting_failure"]

html_theme = "furo"
html_title = "Holdfast manual"
html_static_path = ["static"]
templates_path = ["templates"]
html_css_files = ["site.css"]
html_js_files = ["site.js"]
html_additional_pages = {"search": "search.html"}
html_copy_source = False
html_show_copyright = False
html_use_index = False
html_scaled_image_link = False
pygments_style = "default"

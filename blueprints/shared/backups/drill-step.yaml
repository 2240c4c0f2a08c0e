# Removes the copy that a drill has left at a power cut.
- id: drill-cleanup
  type: file
  path: /etc/tmpfiles.d/{{ unit }}_drill.conf
  content: |
    R! {{ home }}.drill

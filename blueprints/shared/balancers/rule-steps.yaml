#note The files of rules. <<template>> renders the private one.
- id: authority
  type: file
  path: "{{ ownClientCa }}"
  content: "{{ params.clientCa }}\n"
  notify: reload
  when: params.clientCa contains '-----BEGIN'
- id: private
  type: file
  path: "{{ privateMap }}"
  mode: "0600"
  template: <<template>>
  notify: reload
  when: params.compiled.private.size > 0

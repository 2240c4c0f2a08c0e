# Proxies that may name the user. A CDN passes on whatever its client has sent.
userProxies: "{% if params.trustUserHeaders %}{{ trusted }}{% else %}{{ proxies | uniq | join: ' ' }}{% endif %}"

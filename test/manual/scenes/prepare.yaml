nodes: [web-1, web-2]
setup: |
  mkdir shop
  echo gunicorn > shop/requirements.txt
  echo 'from wsgiref.simple_server import demo_app as app' > shop/app.py

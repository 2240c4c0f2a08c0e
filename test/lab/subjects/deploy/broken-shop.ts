/**
 * A WSGI application with production settings: it refuses other names than shop.example, and forces HTTPS. `FAULT` breaks
 * the paths that begin with `AT`, and `BUILD` is the hash in the names of its files.
 */
export const shopProgram: string = `import os, time

FAULT, AT, BUILD = (os.environ[name] for name in ("FAULT", "AT", "BUILD"))
STYLE, SCRIPT = f"/assets/index-{BUILD}.css", f"/assets/index-{BUILD}.js"
PAGE = f'<link rel="stylesheet" href="{STYLE}"><script src="{SCRIPT}"></script><h1>{BUILD}</h1>'
first_request = {}

def application(environ, respond):
    path = environ["PATH_INFO"]
    fault = FAULT if path.startswith(AT) and path != "/up" else ""
    status, kind, body, headers = 200, "text/html", PAGE, []
    if environ["HTTP_HOST"] != "shop.example":
        status = 400
    elif environ["wsgi.url_scheme"] != "https":
        status, headers = 301, [("Location", "https://shop.example" + path)]
    elif fault.isdigit():
        status = int(fault)
    elif fault == "empty":
        body = ""
    elif fault == "json":
        kind, body = "application/json", "{}"
    elif path == "/events":
        respond("200 OK", [("Content-Type", "text/event-stream")])
        while True:
            yield b"data: 1\\n\\n"
            time.sleep(0.2)
    elif path == "/big":
        kind, body = "application/zip", "0" * 30_000_000
    elif path.startswith("/assets/") and fault != "fallback":
        status = 200 if path in (STYLE, SCRIPT) else 404
        kind, body = "text/css" if path == STYLE else "text/javascript", "/**/"
    if fault == "cold" and status == 200 and time.time() < first_request.setdefault(path[:7], time.time()) + 4:
        time.sleep(2.5)
    respond(f"{status} -", [("Content-Type", kind), ("Content-Length", str(len(body))), *headers])
    yield body[:9].encode()
    if fault == "cut":
        raise RuntimeError("cut")
    if fault == "stall":
        time.sleep(8)
    yield body[9:].encode()
`;

/**
 * Visitors of the load balancer on their own host, from eight addresses. Five times a second one loads the home page with
 * its files, and one an order, for which it waits two seconds. Prints `page` or `order`, and `ok` or what went wrong.
 */
export const visitorsProgram: string = `import http.client, itertools, os, random, re, ssl, threading, time

context = ssl._create_unverified_context()

def get(path, kind, number, timeout=20):
    source = (f"127.0.1.{1 + number % 8}", 0)
    connection = http.client.HTTPSConnection("127.0.0.1", timeout=timeout, source_address=source, context=context)
    try:
        connection.request("GET", path, headers={"Host": "shop.example"})
        answer = connection.getresponse()
        body = answer.read().decode()
        assert answer.status == 200 and kind in answer.headers["Content-Type"] and body, (path, answer.status)
        return body
    finally:
        connection.close()

def page(number):
    for path in re.findall('"(/assets/.*?)"', get("/", "html", number)):
        get(path, "css" if path.endswith("css") else "script", number)

def order(number):
    get(f"/orders/{number}", "html", number, 2)

def visit(load, number):
    # In a fixed rhythm, each kind of request would always reach the same node.
    time.sleep(random.random() / 5)
    try:
        load(number)
        result = "ok"
    except Exception as error:
        result = repr(error)
    os.write(1, f"{load.__name__} {result}\\n".encode())

for number in itertools.count():
    for load in (page, order):
        threading.Thread(target=visit, args=(load, number)).start()
    time.sleep(0.2)
`;

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// gateway serves a configuration: KrakenD's health page, its endpoints, Gin's access lines.
type gateway struct {
	config *configuration
	routes map[string]*route
	skip   map[string]bool
	health string
	log    func(level, text string)
	print  func(line string)
	client *http.Client
}

type route struct {
	endpoint endpoint
	turn     uint64
	tokens   chan struct{}
	mutex    sync.Mutex
	answers  map[int]int64
	calls    [2]int64
}

func newGateway(config *configuration, log func(level, text string), print func(line string)) *gateway {
	g := &gateway{config: config, routes: map[string]*route{}, skip: map[string]bool{}, health: "/__health", log: log, print: print}
	if path := config.Extra.Router.HealthPath; path != "" {
		g.health = path
	}
	for _, path := range config.Extra.Router.SkipPaths {
		g.skip[path] = true
	}
	for _, e := range config.Endpoints {
		r := &route{endpoint: e, answers: map[int]int64{}}
		if limit := e.Extra.Limit; limit != nil && limit.MaxRate > 0 {
			r.tokens = bucket(limit.MaxRate)
		}
		g.routes[e.Method+" "+e.Endpoint] = r
	}
	g.client = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 250}}
	return g
}

// bucket holds as many tokens as requests are let through each second.
func bucket(rate float64) chan struct{} {
	size := int(rate)
	if size < 1 {
		size = 1
	}
	tokens := make(chan struct{}, size)
	for i := 0; i < size; i++ {
		tokens <- struct{}{}
	}
	go func() {
		for range time.Tick(time.Duration(float64(time.Second) / rate)) {
			select {
			case tokens <- struct{}{}:
			default:
			}
		}
	}()
	return tokens
}

func (g *gateway) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	began := time.Now()
	status, problem := g.answer(w, request)
	if g.skip[request.URL.Path] {
		return
	}
	path := request.URL.Path
	if request.URL.RawQuery != "" {
		path += "?" + request.URL.RawQuery
	}
	client, _, _ := net.SplitHostPort(request.RemoteAddr)
	now := time.Now()
	took := now.Sub(began)
	if took > time.Millisecond {
		took = took.Truncate(10 * time.Microsecond)
	}
	g.print(fmt.Sprintf("[GIN] %v | %3d | %8v | %15s | %-7s  %#v\n%s",
		now.Format("2006/01/02 - 15:04:05"), status, took, client, request.Method, path, problem))
}

// answer returns the status that was sent, and what Gin adds below the access line.
func (g *gateway) answer(w http.ResponseWriter, request *http.Request) (int, string) {
	w.Header().Set("X-Krakend", "Version "+version)
	if request.URL.Path == g.health {
		return reply(w, 200, map[string]any{"status": "ok", "agents": map[string]string{}, "now": time.Now().String()}), ""
	}
	r := g.find(request)
	if r == nil {
		w.Header().Set("X-Krakend-Completed", "false")
		http.Error(w, "404 page not found", 404)
		return 404, ""
	}
	status, problem := g.route(w, request, r)
	r.mutex.Lock()
	r.answers[status]++
	r.mutex.Unlock()
	return status, problem
}

// find prefers an endpoint without parameters.
func (g *gateway) find(request *http.Request) *route {
	if r := g.routes[request.Method+" "+request.URL.Path]; r != nil {
		return r
	}
	for _, e := range g.config.Endpoints {
		if _, matches := parameters(e.Endpoint, request.URL.Path); matches && e.Method == request.Method {
			return g.routes[e.Method+" "+e.Endpoint]
		}
	}
	return nil
}

// parameters lists each {name} of the pattern, followed by its segment of the path.
func parameters(pattern, path string) (pairs []string, matches bool) {
	wanted, given := strings.Split(pattern, "/"), strings.Split(path, "/")
	if len(wanted) != len(given) {
		return nil, false
	}
	for i, segment := range wanted {
		if strings.HasPrefix(segment, "{") && given[i] != "" {
			pairs = append(pairs, segment, url.PathEscape(given[i]))
		} else if segment != given[i] {
			return nil, false
		}
	}
	return pairs, true
}

func (g *gateway) route(w http.ResponseWriter, request *http.Request, r *route) (int, string) {
	if r.tokens != nil {
		select {
		case <-r.tokens:
		default:
			w.WriteHeader(503)
			return 503, "Error #01: rate limit exceeded\n"
		}
	}
	context, cancel := context.WithTimeout(request.Context(), r.endpoint.Timeout.Duration)
	defer cancel()
	merged := map[string]any{}
	for _, b := range r.endpoint.Backend {
		status, body, err := g.call(context, r, b, request)
		if err == nil && r.endpoint.Output != "no-op" {
			err = decode(status, body, b.Encoding, merged)
		}
		if err != nil {
			atomic.AddInt64(&r.calls[1], 1)
			g.log("ERROR", "[ENDPOINT: "+r.endpoint.Endpoint+"] "+err.Error())
			w.Header().Set("X-Krakend-Completed", "false")
			w.WriteHeader(500)
			return 500, "Error #01: " + err.Error() + "\n"
		}
		atomic.AddInt64(&r.calls[0], 1)
		if r.endpoint.Output == "no-op" || r.endpoint.Output == "string" {
			w.WriteHeader(status)
			w.Write(body)
			return status, ""
		}
	}
	w.Header().Set("X-Krakend-Completed", "true")
	return reply(w, 200, merged), ""
}

// passed holds the query parameters or headers that the endpoint passes on: those that it names, or all by "*".
func passed(names []string, given url.Values) url.Values {
	query := url.Values{}
	for _, name := range names {
		if name == "*" {
			return given
		}
		if values := given[name]; values != nil {
			query[name] = values
		}
	}
	return query
}

func (g *gateway) call(ctx context.Context, r *route, b backend, incoming *http.Request) (int, []byte, error) {
	host := b.Host[atomic.AddUint64(&r.turn, 1)%uint64(len(b.Host))]
	if !strings.Contains(host, "://") {
		host = "http://" + host
	}
	pairs, _ := parameters(r.endpoint.Endpoint, incoming.URL.Path)
	target, err := url.Parse(host + strings.NewReplacer(pairs...).Replace(b.URLPattern))
	if err != nil {
		return 0, nil, err
	}
	target.RawQuery = passed(r.endpoint.Query, incoming.URL.Query()).Encode()
	request, err := http.NewRequestWithContext(ctx, r.endpoint.Method, target.String(), incoming.Body)
	if err != nil {
		return 0, nil, err
	}
	request.Header = http.Header(passed(r.endpoint.Headers, url.Values(incoming.Header)))
	request.ContentLength, _ = strconv.ParseInt(request.Header.Get("Content-Length"), 10, 64)
	// As KrakenD's client, this one follows redirects.
	response, err := g.client.Do(request)
	if err != nil {
		return 0, nil, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(io.LimitReader(response.Body, 1<<20))
	return response.StatusCode, body, err
}

// decode adds a backend's response to the merged one. KrakenD reads an unknown encoding as JSON.
func decode(status int, body []byte, encoding string, merged map[string]any) error {
	if status != 200 && status != 201 {
		return fmt.Errorf("invalid status code")
	}
	var list []any
	if encoding == "safejson" && json.Unmarshal(body, &list) == nil {
		merged["collection"] = list
		return nil
	}
	if encoding == "string" {
		merged["content"] = string(body)
		return nil
	}
	return json.Unmarshal(body, &merged)
}

func reply(w http.ResponseWriter, status int, value any) int {
	w.Header().Set("Content-Type", "application/json; charset=utf-8")
	w.WriteHeader(status)
	json.NewEncoder(w).Encode(value)
	return status
}

// stats is the part of `/__stats` that is counted here.
func (g *gateway) stats(w http.ResponseWriter, _ *http.Request) {
	page := map[string]any{"krakend.router.connected-total": 0}
	for _, r := range g.routes {
		r.mutex.Lock()
		for status, count := range r.answers {
			page[fmt.Sprintf("krakend.router.response.%s.status.%d.count", r.endpoint.Endpoint, status)] = count
		}
		r.mutex.Unlock()
		name := "krakend.proxy.requests.layer.backend.name." + r.endpoint.Backend[0].URLPattern
		page[name+".complete.true.error.false"] = atomic.LoadInt64(&r.calls[0])
		page[name+".complete.false.error.true"] = atomic.LoadInt64(&r.calls[1])
	}
	reply(w, 200, page)
}

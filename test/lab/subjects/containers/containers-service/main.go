// A web service for tests that runs as a unit and in an image. containers-images.ts describes it.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"math/rand"
	"net/http"
	"os"
	"os/signal"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
)

var (
	listen   = flag.String("listen", ":"+setting("PORT", "8080"), "address and port")
	textFile = flag.String("text-file", setting("TEXT_FILE", ""), "file with the text, read at the start")
	mode     = flag.String("mode", setting("MODE", ""), "ignore-term, exit, fork, eat or unhealthy")
)

func setting(name, fallback string) string {
	if value := os.Getenv(name); value != "" {
		return value
	}
	return fallback
}

func main() {
	flag.Parse()
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM, syscall.SIGINT)
	switch *mode {
	case "", "unhealthy":
	case "ignore-term":
		signal.Ignore(syscall.SIGTERM)
	case "exit":
		log.Fatal("exiting at once")
	case "fork":
		go fork()
	case "eat":
		go eat(1 << 20)
	default:
		log.Fatalf("unknown mode %q", *mode)
	}
	server := &http.Server{Addr: *listen, Handler: handler(text())}
	go func() {
		if err := server.ListenAndServe(); err != http.ErrServerClosed {
			log.Fatal(err)
		}
	}()
	log.Printf("starting on %s", *listen)
	<-stop
	server.Shutdown(context.Background())
	log.Print("stopped")
}

func text() string {
	if *textFile == "" {
		return os.Getenv("TEXT")
	}
	content, err := os.ReadFile(*textFile)
	if err != nil {
		log.Fatal(err)
	}
	return strings.TrimSpace(string(content))
}

func handler(text string) http.HandlerFunc {
	var rules []rule
	json.Unmarshal([]byte(setting("RULES", "[]")), &rules)
	host, _ := os.Hostname()
	about := map[string]string{"version": setting("VERSION", "none"), "text": text, "host": host}
	return func(w http.ResponseWriter, r *http.Request) {
		start, status := time.Now(), http.StatusOK
		amount, _ := strconv.Atoi(r.URL.RawQuery)
		switch r.URL.Path {
		case "/healthz":
			if *mode == "unhealthy" {
				status = http.StatusServiceUnavailable
			}
		case "/sleep":
			time.Sleep(time.Duration(amount) * time.Millisecond)
		case "/burn":
			burn(time.Duration(amount) * time.Millisecond)
		case "/eat":
			eat(amount)
		}
		if r.URL.Path != "/healthz" {
			status = misbehave(w, r, rules)
		}
		w.WriteHeader(status)
		json.NewEncoder(w).Encode(about)
		line, _ := json.Marshal(map[string]any{
			"time": start.UTC(), "method": r.Method, "path": r.URL.Path, "status": status,
			"durationMs": float64(time.Since(start).Microseconds()) / 1000,
		})
		fmt.Printf("%s\n", line)
	}
}

// verification-cases.ts describes it.
type rule struct {
	Method, Path           string
	Status                 int
	Slow, Sometimes, Fused bool
}

func misbehave(w http.ResponseWriter, r *http.Request, rules []rule) int {
	for _, one := range rules {
		if !strings.HasPrefix(r.Method, one.Method) || !strings.HasPrefix(r.URL.Path, one.Path) {
			continue
		}
		if _, missing := os.Stat("/run/fuse"); one.Fused && missing != nil || one.Sometimes && rand.Intn(16) >= 5 {
			continue
		}
		if one.Slow {
			time.Sleep(900 * time.Millisecond)
			return http.StatusOK
		}
		if one.Status == 0 {
			panic(http.ErrAbortHandler)
		}
		w.Header().Set("Location", "/login")
		return one.Status
	}
	return http.StatusOK
}

// Counts processor time, so that the amount is the same on a busy machine.
func burn(amount time.Duration) {
	used := func() time.Duration {
		var usage syscall.Rusage
		syscall.Getrusage(syscall.RUSAGE_SELF, &usage)
		return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
	}
	for end := used() + amount; used() < end; {
	}
}

func eat(mebibytes int) {
	for ; mebibytes > 0; mebibytes-- {
		const flags = syscall.MAP_ANON | syscall.MAP_PRIVATE | syscall.MAP_POPULATE
		syscall.Mmap(-1, 0, 1<<20, syscall.PROT_READ|syscall.PROT_WRITE, flags)
	}
}

// reserveThreads leaves idle threads behind. Go ends the program if it needs a new one and can't have it.
func reserveThreads(count int) {
	var all, done sync.WaitGroup
	all.Add(count)
	done.Add(count)
	for i := 0; i < count; i++ {
		go func() {
			runtime.LockOSThread()
			all.Done()
			all.Wait()
			runtime.UnlockOSThread()
			done.Done()
		}()
	}
	done.Wait()
}

// The children only sleep, which leaves the processor to other tests.
func fork() {
	runtime.GOMAXPROCS(2)
	reserveThreads(16)
	for {
		if _, err := syscall.ForkExec("/bin/busybox", []string{"sleep", "3600"}, nil); err != nil {
			log.Printf("fork: %v", err)
			time.Sleep(time.Second)
		}
	}
}

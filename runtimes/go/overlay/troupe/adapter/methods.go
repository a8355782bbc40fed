// The methods that the connection of an adapter may have.

package adapter

import (
	"context"
	"fmt"
	"log"
	"reflect"
	"strings"
)

type (
	ctx    = context.Context
	writer interface {
		Write(ctx, string, string) error
	}
	reader interface {
		Read(ctx, string) (string, error)
	}
	swapper interface {
		CompareAndSwap(ctx, string, string, string) (bool, error)
	}
	adder      interface{ Add(ctx, string) error }
	lister     interface{ Members(ctx) ([]string, error) }
	appender   interface{ Append(ctx, string) error }
	scanner    interface{ Entries(ctx) ([]string, error) }
	producer   interface{ Enqueue(ctx, string) error }
	consumer   interface{ Dequeue(ctx) (string, error) }
	maintainer interface{ Maintain(ctx) error }
)

func findMethods(t reflect.Type) {
	add(t, func(x ctx, to writer, c call) ([]string, error) { return nil, to.Write(x, c.Key, c.Value) })
	add(t, func(x ctx, to reader, c call) ([]string, error) { return one(to.Read(x, c.Key)) })
	add(t, func(x ctx, to adder, c call) ([]string, error) { return nil, to.Add(x, c.Value) })
	add(t, func(x ctx, to lister, _ call) ([]string, error) { return to.Members(x) })
	add(t, func(x ctx, to appender, c call) ([]string, error) { return nil, to.Append(x, c.Value) })
	add(t, func(x ctx, to scanner, _ call) ([]string, error) { return to.Entries(x) })
	add(t, func(x ctx, to producer, c call) ([]string, error) { return nil, to.Enqueue(x, c.Value) })
	add(t, func(x ctx, to consumer, _ call) ([]string, error) { return one(to.Dequeue(x)) })
	add(t, func(x ctx, to maintainer, _ call) ([]string, error) { return nil, to.Maintain(x) })
	add(t, func(x ctx, to swapper, c call) ([]string, error) {
		isSwapped, err := to.CompareAndSwap(x, c.Key, c.Old, c.Value)
		return []string{fmt.Sprint(isSwapped)}, err
	})
	// Nothing else would tell that these are never called. With constant names, the linker still drops unused methods.
	if _, exists := t.MethodByName("Maintain"); exists && methods["maintain"] == nil {
		log.Fatal("the adapter needs the signature Maintain(ctx context.Context) error")
	}
	if _, exists := t.MethodByName("CompareAndSwap"); exists && methods["compareAndSwap"] == nil {
		log.Fatal("the adapter needs the signature CompareAndSwap(ctx context.Context, key, old, value string) (bool, error)")
	}
}

// add offers the only method of the interface Has, if the type has it.
func add[Has any](t reflect.Type, do func(ctx, Has, call) ([]string, error)) {
	has := reflect.TypeFor[Has]()
	if !t.Implements(has) {
		return
	}
	name := has.Method(0).Name
	methods[strings.ToLower(name[:1])+name[1:]] = func(x ctx, connection any, c call) ([]string, error) {
		return do(x, connection.(Has), c)
	}
}

// one returns no value for the empty text.
func one(value string, err error) ([]string, error) {
	if value == "" {
		return nil, err
	}
	return []string{value}, err
}

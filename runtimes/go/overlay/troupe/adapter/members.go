// ReplaceMember. It is offered only if the adapter's own package declares it: see build/adapter-main.ts.

package adapter

import (
	"log"
	"reflect"
)

type replacer interface{ ReplaceMember(ctx, string) error }

func OfferReplaceMember[Connection any](func(ctx, string) (Connection, error)) {
	t := reflect.TypeFor[Connection]()
	add(t, func(x ctx, to replacer, c call) ([]string, error) { return nil, to.ReplaceMember(x, c.Key) })
	if _, exists := t.MethodByName("ReplaceMember"); exists && methods["replaceMember"] == nil {
		log.Fatal("the adapter needs the signature ReplaceMember(ctx context.Context, member string) error")
	}
}

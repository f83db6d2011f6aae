// A first search with Vearch's Go SDK (module github.com/vearch/vearch/v3), for a cluster on port 9001.
package main

import (
	"context"
	"fmt"
	"log"

	vearch "github.com/vearch/vearch/v3/sdk/go"
	"github.com/vearch/vearch/v3/sdk/go/auth"
	"github.com/vearch/vearch/v3/sdk/go/entities/models"
)

func main() {
	ctx := context.Background()
	client, err := vearch.NewClient(vearch.Config{
		Host:       "http://localhost:9001",
		AuthConfig: auth.BasicAuth{UserName: "root", Secret: "secret"},
	})
	check(err)

	index := &models.Index{Name: "picture", Type: "HNSW", Params: &models.IndexParams{MetricType: "L2"}}
	// Through a router, a refusal of these two calls is no error, as when they run again. The upsert fails if there is no space.
	check(client.Schema().DBCreator().WithDB(&models.DB{Name: "golang"}).Do(ctx))
	check(client.Schema().SpaceCreator().WithDBName("golang").WithSpace(&models.Space{
		Name: "items", PartitionNum: 1, ReplicaNum: 1,
		Fields: []*models.Field{
			{Name: "title", Type: "string"},
			{Name: "picture", Type: "vector", Dimension: 2, Index: index},
		},
	}).Do(ctx))

	written, err := client.Data().Creator().WithDBName("golang").WithSpaceName("items").WithDocs([]interface{}{
		map[string]interface{}{"_id": "lamp", "title": "a lamp", "picture": []float32{0, 1}},
	}).Do(ctx)
	check(err)
	if written.Docs.Data.Total != 1 {
		log.Fatal("the document was not written")
	}

	found, err := client.Data().Searcher().WithDBName("golang").WithSpaceName("items").WithLimit(5).
		WithVectors([]models.Vector{{Field: "picture", Feature: []float32{0, 2}}}).Do(ctx)
	check(err)
	fmt.Println(found.Docs.Data.Documents...)
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

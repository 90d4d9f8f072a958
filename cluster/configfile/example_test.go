package configfile_test

import (
	"fmt"

	"github.com/armature-go/armature/cluster/configfile"
)

func ExampleRender() {
	text, trace, err := configfile.Render(
		configfile.File{Path: "zoo.cfg", Values: map[string]any{"tickTime": 2000, "syncLimit": 5}},
		configfile.Override{Layer: "role", Keys: map[string]string{"tickTime": "3000", "syncLimit": configfile.Delete}},
	)
	if err != nil {
		panic(err)
	}
	fmt.Print(text)
	for _, origin := range trace {
		fmt.Println(origin.Path, origin.Settings)
	}
	// Output:
	// tickTime=3000
	// [syncLimit] [{product 5} {role <nil>}]
	// [tickTime] [{product 2000} {role 3000}]
}

func ExampleSuffixes() {
	suffixes := configfile.DefaultSuffixes()
	suffixes["-env.sh"] = configfile.Env{Export: true, Shell: true}

	file := configfile.File{Path: "hadoop-env.sh", Values: map[string]any{"HADOOP_OPTS": "-Xms1g -Xmx1g"}}
	file.Format = suffixes.FindFormat(file)
	text, _, err := configfile.Render(file)
	if err != nil {
		panic(err)
	}
	fmt.Print(text)
	// Output: export HADOOP_OPTS="-Xms1g -Xmx1g"
}

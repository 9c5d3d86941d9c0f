package plot

import (
	"bytes"
	"flag"
	"os"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "rewrite docs/images/scaling.svg")

func TestScalingImageIsCurrent(t *testing.T) {
	const path = "../../../docs/images/scaling"
	data, err := os.ReadFile(path + ".csv")
	if err != nil {
		t.Fatal(err)
	}
	want, err := Scaling(bytes.NewReader(data))
	if err == nil && *update {
		err = os.WriteFile(path+".svg", []byte(want), 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
	if got, err := os.ReadFile(path + ".svg"); err != nil || string(got) != want {
		t.Errorf("the image does not match its data: run `make plot` (%v)", err)
	}
}

func TestScalingPlacesPointsOnTheAxes(t *testing.T) {
	svg, err := Scaling(strings.NewReader("series,n,kB,s\na<b,64,4000,\na<b,16,2000,1\n"))
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{`points="85.0,150.0 395.0,45.0"`, `points="520.0,45.0"`, "a&lt;b"} {
		if !strings.Contains(svg, want) {
			t.Errorf("%s is missing in\n%s", want, svg)
		}
	}
	for _, row := range []string{"", "a,,1,1", "a,16,-1,1", "a,16,1 MB,1", "a,16,NaN,1", "a,16,1"} {
		if _, err := Scaling(strings.NewReader("series,n,kB,s\n" + row)); err == nil {
			t.Errorf("the row %q was accepted", row)
		}
	}
}

// Package plot draws docs/images/scaling.svg, which shows throughput and latency against the size of the committee.
// `make plot` regenerates the image from docs/images/scaling.csv.
package plot

import (
	"encoding/csv"
	"errors"
	"fmt"
	"html"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
)

// These are the dimensions of the image, in pixels.
const (
	width, height           = 880, 360
	panelWidth, panelHeight = 350, 210
	panelTop, firstLeft     = 45, 65
	panelDistance           = 435
	legendTop, legendRow    = 322, 20
)

// colors can be told apart with the common kinds of color blindness.
var colors = []string{"#0072b2", "#009e73", "#d55e00", "#e69f00", "#cc79a7", "#555555"}

var titles = [...]string{"Throughput (kB/s)", "Median latency (seconds)"}

// point is one row of the data. A value is NaN if it was not measured.
type point struct {
	series    string
	operators float64
	values    [len(titles)]float64
}

// Scaling returns an SVG image of CSV data. After a header, each row has the name of a series, the number of operators,
// the throughput in kB/s and the latency in seconds. The last two may be empty. Lines that start with # are ignored.
func Scaling(data io.Reader) (string, error) {
	points, err := parse(data)
	if err != nil {
		return "", err
	}
	var series []string
	for _, p := range points {
		if !slices.Contains(series, p.series) {
			series = append(series, p.series)
		}
	}
	if len(series) > len(colors) {
		return "", fmt.Errorf("the data has %d series, but there are only %d colors", len(series), len(colors))
	}
	slices.SortStableFunc(points, func(a, b point) int { return int(a.operators - b.operators) })
	svg := &strings.Builder{}
	fmt.Fprintf(svg, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" font-family="sans-serif" `+
		`font-size="13">`+"\n"+`<rect width="100%%" height="100%%" fill="white"/>`+"\n", width, height)
	for column := range titles {
		p := newPanel(svg, points, column)
		p.drawAxes()
		for i, name := range series {
			p.drawSeries(name, colors[i])
		}
	}
	for i, name := range series {
		x, y := float64(firstLeft+i%3*270), float64(legendTop+i/3*legendRow)
		fmt.Fprintf(svg, `<circle cx="%.0f" cy="%.0f" r="5" fill="%s"/>`+"\n", x, y-4, colors[i])
		text(svg, x+12, y, "start", name)
	}
	return svg.String() + "</svg>\n", nil
}

func parse(data io.Reader) ([]point, error) {
	reader := csv.NewReader(data)
	reader.Comment, reader.FieldsPerRecord = '#', 2+len(titles)
	rows, err := reader.ReadAll()
	if err != nil {
		return nil, fmt.Errorf("read the data: %w", err)
	}
	if len(rows) < 2 {
		return nil, errors.New("the data has no rows")
	}
	var points []point
	for _, row := range rows[1:] {
		numbers := []float64{math.NaN(), math.NaN(), math.NaN()}
		for i, field := range row[1:] {
			if field == "" && i > 0 {
				continue
			}
			if numbers[i], err = strconv.ParseFloat(field, 64); err != nil || !(numbers[i] > 0 && numbers[i] < 1e9) {
				return nil, fmt.Errorf("row %q: %q is not a positive number", strings.Join(row, ","), field)
			}
		}
		points = append(points, point{row[0], numbers[0], [...]float64{numbers[1], numbers[2]}})
	}
	return points, nil
}

// panel is one chart. Its horizontal axis is logarithmic, and its vertical axis starts at 0.
type panel struct {
	svg       *strings.Builder
	points    []point // Sorted by the number of operators.
	column    int
	left      float64
	step, top float64 // The value between two grid lines, and the value at the top.
}

func newPanel(svg *strings.Builder, points []point, column int) *panel {
	highest := 0.1
	for _, p := range points {
		if p.values[column] > highest {
			highest = p.values[column]
		}
	}
	power, step := math.Pow(10, math.Floor(math.Log10(highest/5))), 0.0
	for _, factor := range []float64{1, 2, 5, 10} {
		if step = factor * power; highest <= 5*step {
			break
		}
	}
	return &panel{svg, points, column, float64(firstLeft + column*panelDistance), step, step * math.Ceil(highest/step)}
}

func (p *panel) x(operators float64) float64 {
	const margin = 20
	first, last := p.points[0].operators, p.points[len(p.points)-1].operators
	return p.left + margin + (panelWidth-2*margin)*math.Log(operators/first)/math.Log(max(last/first, 2))
}

func (p *panel) y(value float64) float64 { return panelTop + panelHeight*(1-value/p.top) }

func (p *panel) drawAxes() {
	text(p.svg, p.left+panelWidth/2, panelTop-20, "middle", titles[p.column])
	text(p.svg, p.left+panelWidth/2, panelTop+panelHeight+38, "middle", "Operators")
	for i := range int(math.Round(p.top/p.step)) + 1 {
		value := float64(i) * p.step
		fmt.Fprintf(p.svg, `<path d="M%.0f %.1fh%d" stroke="#ddd"/>`+"\n", p.left, p.y(value), panelWidth)
		text(p.svg, p.left-8, p.y(value)+4, "end", strconv.FormatFloat(value, 'f', -1, 32))
	}
	for i, at := range p.points {
		if i == 0 || at.operators != p.points[i-1].operators {
			text(p.svg, p.x(at.operators), panelTop+panelHeight+18, "middle", fmt.Sprint(at.operators))
		}
	}
}

func (p *panel) drawSeries(name, color string) {
	var line []string
	for _, at := range p.points {
		if value := at.values[p.column]; at.series == name && !math.IsNaN(value) {
			x, y := p.x(at.operators), p.y(value)
			line = append(line, fmt.Sprintf("%.1f,%.1f", x, y))
			fmt.Fprintf(p.svg, `<circle cx="%.1f" cy="%.1f" r="4" fill="%s"/>`+"\n", x, y, color)
		}
	}
	fmt.Fprintf(p.svg, `<polyline points="%s" fill="none" stroke="%s" stroke-width="2"/>`+"\n",
		strings.Join(line, " "), color)
}

func text(svg *strings.Builder, x, y float64, anchor, content string) {
	fmt.Fprintf(svg, `<text x="%.1f" y="%.1f" text-anchor="%s">%s</text>`+"\n", x, y, anchor,
		html.EscapeString(content))
}

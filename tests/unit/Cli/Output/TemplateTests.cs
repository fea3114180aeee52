using System.Text.Json;
using FsCheck;
using FsCheck.Fluent;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Templates;

namespace Orchestrator.Tests.Unit.Cli.Output;

public sealed class TemplateTests
{
    private static readonly JsonElement Data = JsonDocument.Parse("""
        {"Name":"web","N":3,"F":1.5,"On":true,"Off":false,"Zero":0,"Empty":"","List":["a","b"],"Map":{"x":"1","y":"2"},"Deep":{"Er":{"V":"found"}},"None":null}
        """).RootElement;

    [Theory]
    [InlineData("plain", "plain")]
    [InlineData("{{.Name}}", "web")]
    [InlineData("{{ .Name }}-{{.N}}", "web-3")]
    [InlineData("{{.Deep.Er.V}}", "found")]
    [InlineData("{{.NAME}}{{.deep.ER}}", "webmap[V:found]")]
    [InlineData("{{json .List}}", "[\"a\",\"b\"]")]
    [InlineData("{{.List}} {{.Map}}", "[a b] map[x:1 y:2]")]
    [InlineData("{{join .List \",\"}}", "a,b")]
    [InlineData("{{upper .Name}}{{lower \"ABC\"}}", "WEBabc")]
    [InlineData("{{.Name | upper | printf \"%s!\"}}", "WEB!")]
    [InlineData("{{if .On}}yes{{else}}no{{end}}", "yes")]
    [InlineData("{{if .Zero}}yes{{else if .Name}}chained{{end}}", "chained")]
    [InlineData("{{range .List}}<{{.}}>{{end}}", "<a><b>")]
    [InlineData("{{range $i, $v := .List}}{{$i}}={{$v}} {{end}}", "0=a 1=b ")]
    [InlineData("{{range $k, $v := .Map}}{{$k}}{{$v}}{{end}}", "x1y2")]
    [InlineData("{{range .None}}x{{else}}none{{end}}", "none")]
    [InlineData("{{with .Deep}}{{.Er.V}}{{$.Name}}{{end}}", "foundweb")]
    [InlineData("{{$x := .Name}}{{$x}}{{$x}}", "webweb")]
    [InlineData("{{index .List 1}}{{index .Map \"y\"}}", "b2")]
    [InlineData("{{len .List}}{{len .Name}}", "23")]
    [InlineData("{{eq .Name \"web\"}} {{ne .N 3}} {{lt .N 4}}", "true false true")]
    [InlineData("{{and .On .Off}} {{or .Empty \"d\"}} {{not .On}}", "false d false")]
    [InlineData("{{printf \"%-5s|%3d|%q|%v\" .Name .N .Name .F}}", "web  |  3|\"web\"|1.5")]
    [InlineData("{{truncate \"abcdef\" 3}}{{pad .Name 1 2}}|", "abc web  |")]
    [InlineData("{{(index .List 0)}}{{(.Deep).Er.V}}", "afound")]
    [InlineData("a {{- .Name -}} b", "awebb")]
    [InlineData("{{/* note */}}x", "x")]
    [InlineData("{{split \"a:b\" \":\"}}", "[a b]")]
    [InlineData("{{.None}} {{.Deep.Missing}}", "<no value> <no value>")]
    [InlineData("{{printf `%.2s|%5.1s|%.0s|%.1q|%x` .Name .Name .Name .Name .Name}}", "we|    w||\"w\"|776562")]
    [InlineData("{{printf `%05d|%+d|% d|%.3d|%x|%X|%-4d|%07.2f` -12 3 3 7 -255 255 1 -1.5}}", "-0012|+3| 3|007|-ff|FF|1   |-001.50")]
    [InlineData("{{urlquery `a b+c`}} {{html `é\"<`}} {{title `hELLO ab-c`}}", "a+b%2Bc é&#34;&lt; HELLO Ab-C")]
    [InlineData("{{len `é`}} {{slice `éa` 2}} {{split `ab` ``}} {{eq 9007199254740993 9007199254740992}}", "2 a [a b] false")]
    [InlineData("{{range 9}}{{if eq . 1}}{{continue}}{{else if eq . 3}}{{break}}{{end}}{{.}}{{end}}{{range .N}}x{{end}}", "02xxx")]
    [InlineData("{{range 2}}{{range 0}}{{else}}{{continue}}{{end}}x{{end}}{{range 2}}{{range 2}}{{break}}{{end}}y{{end}}", "yy")]
    [InlineData("{{$x := 1}}{{if $x := 2}}{{$x}}{{end}}{{with $x := 3}}{{$x}}{{end}}{{$x}}", "231")]
    [InlineData("{{\"\\x1b\\033\\u00e9\\a\"}}", "\u001b\u001bé\a")]
    public void Templates_behave_as_in_Go(string template, string expected) =>
        Assert.Equal(expected, Template.Parse(template).Render(Data));

    [Theory]
    [InlineData("{{.HostConfig.Memory}} {{.HostConfig.Binds}} {{.Config.Labels}} {{len .Mounts}}", "5 [] map[] 0")]
    [InlineData("[{{.State.Error}}] {{.State.Pid}} {{.HostConfig.Privileged}} {{.State.Health}}", "[] 0 false <no value>")]
    [InlineData("{{range $p, $c := .NetworkSettings.Ports}}{{$p}}={{(index $c 0).HostPort}}{{end}}", "80/tcp=8080")]
    [InlineData("{{range .NetworkSettings.Networks}}{{.IPAddress}}{{.Aliases}}{{end}}", "10.0.0.2[]")]
    [InlineData("{{with index .NetworkSettings.Networks \"bridge\"}}{{.IPAddress}}{{end}}", "10.0.0.2")]
    [InlineData("{{.NetworkSettings.Networks.bridge.IPAddress}} {{.NetworkSettings.Networks.other}}", "10.0.0.2 <no value>")]
    [InlineData("{{json .State}}", "{\"Running\":true}")]
    [InlineData("{{.ID}} {{slice .ID 0 3}} {{slice .ID 4}}", "abcdef abc ef")]
    public void A_field_that_the_response_leaves_out_is_empty(string template, string expected) =>
        Assert.Equal(expected, Template.Parse(template).Render(TypedJson.From<ContainerInspect>(Container)));

    [Theory]
    [InlineData("{{.Stat.Running}}", "template: column 3: there is no field 'Stat', did you mean 'State'?")]
    [InlineData("{{.State.Runing}}", "template: column 9: there is no field 'Runing', did you mean 'Running'?")]
    public void An_unknown_field_is_an_error(string template, string expected) =>
        Assert.Equal(expected,
            Assert.Throws<TemplateException>(() => Template.Parse(template).Render(TypedJson.From<ContainerInspect>(Container))).Message);

    private static readonly JsonElement Container = JsonDocument.Parse("""
        {"Id":"abcdef","State":{"Running":true},"HostConfig":{"Memory":5},"Config":{"Image":"web"},"NetworkSettings":{"Ports":{"80/tcp":[{"HostPort":"8080"}]},
        "Networks":{"bridge":{"IPAddress":"10.0.0.2"}}}}
        """).RootElement;

    [Theory]
    [InlineData("{{", 1)]
    [InlineData("x{{.Name", 2)]
    [InlineData("{{if .On}}", 3)]
    [InlineData("{{end}}", 3)]
    [InlineData("{{frob .Name}}", 3)]
    [InlineData("{{.Name.Deeper}}", 8)]
    [InlineData("{{\"open}}", 3)]
    [InlineData("{{$x}}", 3)]
    [InlineData("{{join .List}}", 3)]
    [InlineData("{{index .List 9}}", 3)]
    [InlineData("{{.Name | }}", 11)]
    [InlineData("{{/* a */ .Name}}", 10)]
    [InlineData("{{/*/}}", 1)]
    [InlineData("{{break}}", 3)]
    [InlineData("{{\"\\ud800\"}}", 4)]
    [InlineData("{{\"\\x1\"}}", 4)]
    [InlineData("{{printf `%99999999999999999999d` 1}}", 3)]
    public void An_error_is_reported_with_its_column(string template, int column)
    {
        var error = Assert.Throws<TemplateException>(() => Template.Parse(template).Render(Data));
        Assert.Equal(column, error.Column);
    }

    [Fact]
    public void No_template_fails_in_another_way() =>
        Check.QuickThrowOnFailure(Prop.ForAll(
            Gen.Elements(
                "{{", "}}", ".", ".Name", "if ", "end", "range ", "else", "|", "(", ")", "$x", ":=", "\"", "-", " ", "json ", "3", "x", ",")
                .ArrayOf().Select(string.Concat).ToArbitrary(),
            text =>
            {
                try
                {
                    Template.Parse(text).Render(Data);
                }
                catch (TemplateException)
                {
                    // The one way in which a template may fail.
                }
                return true;
            }));

    [Theory]
    [InlineData("{{$x := `12345678`}}", "{{$x := print $x $x}}", "", 60, "makes more than 64 MiB of text")]
    [InlineData("{{$x := split (pad `a` 999 0) ` `}}", "{{range $x}}{{not $x}}", "{{end}}", 5, "takes more than 5000000 steps")]
    [InlineData("", "{{if 1}}", "{{end}}", 100_000, "is nested more than 1000 levels deep")]
    [InlineData("{{", "(", ")}}", 100_000, "is nested more than 1000 levels deep")]
    public void A_template_that_multiplies_its_work_is_refused(string first, string open, string close, int times, string limit)
    {
        var text = first + string.Concat(Enumerable.Repeat(open, times).Concat(Enumerable.Repeat(close, times)));
        Assert.Contains(limit, Assert.Throws<TemplateException>(() => Template.Parse(text).Render(Data)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_string_is_no_symbol() => Assert.Equal("a|b a)b", Template.Parse("{{join .List \"|\"}} {{join .List `)`}}").Render(Data));
}

using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Orchestrator.Shared.Templates;
using Orchestrator.Tests.Unit.Worker.Agent;
using Orchestrator.Worker.Agent.Execution;

namespace Orchestrator.Tests.Unit.Fuzz;

public sealed partial class TemplateFuzzTests
{
    private static readonly JsonElement Data = JsonDocument.Parse(
        """{"Name":"w😀","N":3,"F":1.5,"On":true,"List":["a","b"],"Labels":{"x":"1","n":2},"Deep":{"Labels":[]},"None":null}""")
        .RootElement;

    private static readonly Fuzzer Formats = new(
        "--format",
        new(
            [
                "{{ if eq .N 3 }} {{ .Name | upper }} {{ else if .On }} b {{ else }} c {{ end }} {{- /* note */ -}}"u8.ToArray(),
                "{{ range $i, $v := .List }} {{ printf \"%-5s %03d %.2f %q\" $v $i $.F $v }} {{ end }}"u8.ToArray(),
                "{{ $x := split .Name `w` }} {{ join $x \",\" }} {{ json ( slice $x 0 1 ) }} {{ index .Labels \"x\" }}"u8.ToArray(),
                "{{ with .Deep }} {{ .Label \"x\" }} {{ end }} {{ pad ( truncate .Name 2 ) 1 2 }} {{ .Label \"n\" }} "u8.ToArray(),
            ],
            [
                "{{", "}}", "(", ")", "|", ".", "$", "$x", ":=", "nil", "\"\"", "`", "%", "%.", "{{if 1}}", "{{end}}", "{{else}}",
                "range", "json", "title", "html", "urlquery", "truncate", "pad", "printf", "slice", "index", "and", "lt", "len", ".Name",
                ".F", ".None", ".List", "1.",
            ]),
        input => Assert.NotNull(Template.Parse(Encoding.UTF8.GetString(input)).Render(Data)))
    {
        Error = typeof(TemplateException),
        MaxAllocation = input => LongRange().IsMatch(Encoding.UTF8.GetString(input))
            ? 1000L * RenderBudget.MaxSteps
            : (16L * Printf.MaxWidth) + (2000L * input.Length),
    };

    private static readonly Fuzzer Tasks = new(
        "templates of tasks",
        new(
            [
                "a {{ .Service.Name }}/{{.Task.Slot}} {{ index .Service.Labels \"tier\" }} {{{\n.Node.ID\n}} b"u8.ToArray(),
                "x {{- /* note */ -}}\n{{ env \"A\\n\" }} {{ secret `s` }} {{- config \"c\" }} {{ \"-}}\" }}"u8.ToArray(),
            ],
            ["{{", "}}", "{", "}", "{{- ", " -}}", "-", "`", "/*", "env", "secret", "|", "\n"]),
        ExpandForTask) { Error = typeof(TemplateFailedException) };

    [Fact]
    public void A_format_gives_text_or_its_error() => Formats.Run(3000);

    [Fact]
    public void A_template_of_a_task_gives_text_or_its_error() => Tasks.Run(1000);

    [Theory]
    [InlineData("{{pad .Name -1 0}}")]
    [InlineData("{{pad .Name 2147483647 0}}")]
    [InlineData("{{printf \"%.2147483648f\" .F}}")]
    [InlineData("{{printf \"%999999999d\" .N}}")]
    [InlineData("{{.Label \"n\"}}{{with .Deep}}{{.Label \"x\"}}{{end}}")]
    public void A_format_that_once_caused_a_fault_causes_none(string text) => Formats.Check(Encoding.UTF8.GetBytes(text));

    [Theory]
    [InlineData("{{- -}}")]
    public void A_template_of_a_task_that_once_caused_a_fault_causes_none(string text) => Tasks.Check(Encoding.UTF8.GetBytes(text));

    private static void ExpandForTask(byte[] input)
    {
        const int maxForReference = 300;
        var text = Encoding.UTF8.GetString(input);
        if (text.Length <= maxForReference)
        {
            Assert.Equal(
                Placeholder().Matches(text).Select(m => (m.Index, m.Index + m.Length, m.Groups["name"].Value)),
                TaskPlaceholders.Find(text));
        }

        var task = new TaskTemplate(TestNode.Assign(3), "box");
        Assert.NotEqual("", TaskTemplates.Check(text));
        Assert.NotNull(text.Length % 2 == 0
            ? task.Expand(text)
            : task.ExpandPayload(text, new(_ => "variable", _ => "secret", _ => null)));
    }

    /// <summary>A loop over a number is bounded by the limit of steps, and not by the template's length.</summary>
    [GeneratedRegex(@"range[^}]*\d{4}", RegexOptions.CultureInvariant)]
    private static partial Regex LongRange();

    /// <summary>The reference: right, but cubic for braces that are not closed.</summary>
    [GeneratedRegex(@"\{\{\s*(?<name>.*?)\s*\}\}", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Placeholder();
}

using Orchestrator.Shared.Model;
using Orchestrator.Shared.Templates;

namespace Orchestrator.Tests.Unit.Shared.Templates;

public sealed class TaskTemplateTests
{
    [Theory]
    [InlineData("{{.Node.Platform.OS}}", "linux")]
    [InlineData("{{if eq .Task.Slot \"1\"}}primary{{else}}replica{{end}}", "replica")]
    [InlineData("{{printf \"db-%02s\" .Task.Slot}}", "db-02")]
    [InlineData("db- {{- .Task.Slot}}", "db-2")]
    [InlineData("{{\"{{\"}}.Name}}", "{{.Name}}")]
    [InlineData("{{join \"-\" .Service.Name .Task.Slot}}", "web-2")]
    [InlineData("{{.Service.Labels.tier}} {{index .Service.Labels \"none\" | printf \"%q\"}}", "front \"\"")]
    [InlineData("{{range $k, $v := .Service.Labels}}{{$k}}={{$v}}{{end}}", "tier=front")]
    [InlineData("{{with .Node}}{{slice .Hostname 0 2}}{{$.Task.Slot}}{{end}}", "bo2")]
    [InlineData("{{$role := \"a\"}}{{if true}}{{$role = \"b\"}}{{end}}{{$role}}", "b")]
    [InlineData("{{if and false (slice .Task.Slot 0 9)}}x{{end}}{{range 3}}{{.}}{{end}}", "012")]
    [InlineData("{{js \"<'\"}} {{print 1 2}}", "\\u003C\\' 1 2")]
    public void A_template_has_the_conditions_and_functions_of_go(string text, string expected)
    {
        Assert.Null(TaskTemplates.Check(text));
        Assert.Equal(expected, Render(text));
    }

    [Theory]
    [InlineData("a{{b", "a{{b")]
    [InlineData("{{ .Task.Slot }} {{index .Service.Labels \"tier\"}} {{", "2 front {{")]
    public void Braces_beside_plain_placeholders_are_text(string text, string expected)
    {
        Assert.Null(TaskTemplates.Check(text));
        Assert.Equal(expected, Render(text));
    }

    [Theory]
    [InlineData("{{if false}}{{.Task.Slott}}{{end}}", "column 20: there is no field 'Slott', did you mean 'Slot'?")]
    [InlineData("{{with .Node}}{{.Slot}}{{end}}", "column 17: there is no field 'Slot'; the fields are ID, Hostname, Platform")]
    [InlineData("{{secret \"a\"}}", "column 3: function \"secret\" not defined")]
    [InlineData("{{if true}}", "column 3: {{if}} has no {{end}}")]
    [InlineData("{{if true}}{{$x := 1}}{{end}}{{$x}}", "column 32: undefined variable '$x'")]
    [InlineData("{{if false}}{{$x = 1}}{{end}}", "column 15: undefined variable '$x'")]
    [InlineData("{{if eq .Task.Slot}}{{end}}", "column 6: wrong number of arguments for 'eq': 1")]
    [InlineData("{{.Task.ID | upper .Task.Slot}}", "column 14: wrong number of arguments for 'upper': 2")]
    [InlineData("{{.Task.ID .Task.Slot}}", "column 3: a value takes no arguments")]
    [InlineData("{{define `a`}}{{end}}", "column 3: {{define}} is not supported")]
    public void A_mistake_in_any_branch_is_refused(string text, string problem) =>
        Assert.Equal($"the template '{text}' fails at {problem}", TaskTemplates.Check(text));

    [Theory]
    [InlineData("{{range 9000000000000}}{{end}}", "the template takes more than 5000000 steps for one task")]
    [InlineData("{{$x := \"ab\"}}{{range 99}}{{$x = print $x $x}}{{end}}", "the template makes more than 1 MiB of text for one task")]
    public void The_time_and_the_output_of_a_template_are_bounded(string text, string problem) =>
        Assert.Equal(problem, Assert.Throws<TemplateException>(() => Render(text)).Reason);

    private static string Render(string text)
    {
        var task = new ServiceTask { Id = new("t"), ServiceName = "web", Slot = 2, Spec = new() };
        var labels = new Dictionary<string, string> { ["tier"] = "front" };
        return TaskTemplates.Render(text, TaskTemplates.Context(task, labels, "box", "x86_64"), new("task", 1 << 20));
    }
}

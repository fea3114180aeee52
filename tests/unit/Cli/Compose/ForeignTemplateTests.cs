using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Shared.Templates;

namespace Orchestrator.Tests.Unit.Cli.Compose;

public sealed class ForeignTemplateTests
{
    [Theory]
    [InlineData("Your code is {{ .Code }}")]
    [InlineData("{{ user.name }} {{{raw}}}")]
    [InlineData("{{ .User.Name }}")]
    [InlineData("{{")]
    public void The_template_of_an_application_reaches_it_as_it_is(string text) => Assert.Equal(
        text, TaskTemplates.Render(ForeignTemplates.Escape(text), new(), new("task", 1000)));

    [Theory]
    [InlineData("{{.Task.Slot}}")]
    [InlineData("{{\"{{\"}} .Code }}")]
    [InlineData("{{.Task.Slott}}")]
    [InlineData("{{.Tsk.Slot}}")]
    [InlineData("{{if eq .Task.Slot \"1\"}}")]
    public void A_template_for_the_task_stays_one_even_with_a_mistake(string text) => Assert.Equal(text, ForeignTemplates.Escape(text));
}

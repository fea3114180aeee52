using System.Text;
using Orchestrator.Cli.Commands.Dashboards;

namespace Orchestrator.Tests.Unit.Cli.Commands.Dashboards;

public sealed class PastedProjectTests
{
    [Theory]
    [InlineData("services: {web: {image: web, environment: {A: '${A}', B: $B, C: '${C:-default}', D: $$D}}}", "A B")]
    [InlineData("services: {web: {image: '${IMAGE}', environment: {A: '${A:?set it}', B: '${B:-${C}}'}}}", "A C IMAGE")]
    [InlineData("services: {web: {image: web, secrets: [key]}}\nsecrets: {key: {environment: KEY}}", "KEY")]
    [InlineData("services: {web: {image: web, hostname: '${COMPOSE_PROJECT_NAME}'}} # ${A}", "")]
    [InlineData("services: {web: ", "")]
    [InlineData("", "")]
    public void The_outline_has_the_variables_without_a_value_or_a_default(string text, string unset) =>
        Assert.Equal(unset, string.Join(' ', PastedProject.Outline("shop", Encoding.UTF8.GetBytes(text), variables: null).Unset));

    [Fact]
    public void The_outline_offers_a_service_with_ports_first_also_while_a_variable_is_missing()
    {
        var text = "services: {db: {image: '${IMAGE:?}'}, web: {image: web, ports: ['80:80']}}\n---\nservices: {cache: {image: redis}}"u8;

        Assert.Equal(["web", "db", "cache"], PastedProject.Outline("shop", text.ToArray(), variables: null).Services);
    }
}

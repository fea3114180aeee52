using Orchestrator.Cli.Commands.Nodes.Upgrade;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Cli.Commands.Nodes.Upgrade;

public sealed class ChangedDefaultsPlanTests
{
    [Fact]
    public void Only_the_stacks_that_a_change_concerns_are_named()
    {
        ServiceSpec[] services = [Create("shop", "DB_PASSWORD="), Create("wiki", "DB_PASSWORD=set"), Create("blog", "TZ=")];

        Assert.StartsWith("The next deploy of shop ", Assert.Single(ChangedDefaultsPlan.List(services)), StringComparison.Ordinal);
    }

    private static ServiceSpec Create(string stack, string variable) => new()
    {
        Name = $"{stack}_web", Labels = new Dictionary<string, string> { [StackSpec.NamespaceLabel] = stack, ["orch.compose"] = "keys" },
        TaskTemplate = new() { ContainerSpec = new() { Image = "web", Env = [variable] } },
    };
}

using System.Text;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Tests.Unit.Cli.Commands;

public sealed class GeneratedVariableTests
{
    [Fact]
    public async Task Only_names_without_a_value_get_one_and_it_is_not_printed()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /orch/stacks/shop/env", """{"Stack":"shop","Env":["EMPTY=","OLD=kept"]}""")
            .On("POST /orch/stacks/shop/env", "", 204);
        var ran = await engine.RunAsync("stack", "env", "set", "--generate", "shop", "OLD", "NEW", "EMPTY", "NEW");
        var made = ModelJson.Read<StackEnvChange>(Encoding.UTF8.GetBytes(engine.Calls[^1].Body)).Set;
        Assert.Collection(made, one => Assert.Matches("^NEW=[0-9a-f]{64}$", one), one => Assert.Matches("^EMPTY=[0-9a-f]{64}$", one));
        Assert.NotEqual(made[0][^64..], made[1][^64..]);
        Assert.Equal(
            new CliResult(
                0, "NEW\nEMPTY\n", "OLD is already set, and was not changed.\nThe change takes effect with the next deploy of shop.\n"),
            ran);
    }

    [Fact]
    public async Task A_value_is_refused_without_being_repeated() => Assert.Equal(
        new CliResult(1, "", "--generate expects variable names without values\n"),
        await Run.OrchAsync(["stack", "env", "set", "--generate", "shop", "KEY=secret"]));
}

using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Agent.Backups;
using Orchestrator.Worker.Engine.Containers;

namespace Orchestrator.Tests.Unit.Worker.Agent.Backups;

/// <summary>In the stack <c>shop</c>, <c>exporter</c> mounts the volume read-only. The volume's record omits <c>stranger</c>.</summary>
public sealed class HookTaskPlanTests
{
    [Theory]
    [InlineData("exporter worker db", null, "db")]
    [InlineData("db worker exporter", null, "db")]
    [InlineData("db worker exporter", "worker", "worker")]
    [InlineData("db worker exporter", "shop_exporter", "exporter")]
    [InlineData("db exporter", "worker", null)]
    [InlineData("exporter stranger", null, null)]
    public void A_command_runs_in_the_named_service_or_else_in_a_writer(string running, string? service, string? chosen) =>
        Assert.Equal(chosen, HookTaskPlan.Choose(Tasks(running), Users("exporter worker db"), service));

    [Fact]
    public void A_reader_that_is_the_only_user_runs_it() =>
        Assert.Equal("exporter", HookTaskPlan.Choose(Tasks("exporter"), Users("exporter"), service: null));

    private static List<VolumeUser> Users(string names) => [.. names.Split(' ').Select(name => new VolumeUser(new(name), 1))];

    private static IEnumerable<HookTask> Tasks(string names) => names.Split(' ').Select(name => new HookTask(
        name,
        new Dictionary<string, string>
        {
            [TaskLabels.ServiceId] = name, [TaskLabels.ServiceName] = $"shop_{name}", [StackSpec.NamespaceLabel] = "shop",
        },
        Writes: name != "exporter"));
}
